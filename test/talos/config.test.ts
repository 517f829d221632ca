import { expect, onTestFinished, test, vi } from "vitest";
import { parseDocument } from "yaml";
import { issuerArgs, withIssuer } from "../../analysis/server/issuers.ts";
import { parseMachineConfig } from "../../cluster/talos/machine-config.ts";
import { ConfigMemory } from "../../lab/talos/config-memory.ts";
import { diffOf, generateConfig, readConfig } from "../../lab/talos/config.ts";

const OLD = "https://127.9.0.10:6443";
const NEW = "https://api.lab.example:6443";
const config = generateConfig(
  {
    name: "lab",
    id: "0123456789abcdef",
    secret: "f".repeat(64),
    endpoint: OLD,
    certNames: ["api.lab.example"],
    version: "v1.13.9",
  },
  { type: "controlplane", hostname: "small-1", takesPods: false },
);
const first = readConfig(config);

test("the endpoint is issuer and audience until extraArgs say otherwise", () => {
  expect(readConfig(config)).toMatchObject({
    endpoint: OLD,
    certNames: ["127.9.0.10", "api.lab.example"],
    issuers: [OLD],
    audiences: [OLD],
  });
  expect(readConfig(config.replace(OLD, NEW)).issuers).toEqual([NEW]);
  const both = parseDocument(config);
  both.setIn(["cluster", "apiServer", "extraArgs"], issuerArgs(withIssuer(first, NEW, "first")));
  expect(readConfig(String(both))).toMatchObject({ issuers: [NEW, OLD], audiences: [NEW, OLD] });
});

test("a trial and its rollback count as versions, and only a kept config shows as persistent", () => {
  vi.useFakeTimers();
  onTestFinished(() => {
    vi.useRealTimers();
  });
  const memory = new ConfigMemory(config, () => undefined);
  const next = config.replace(OLD, NEW);
  memory.try(next, 1_000);
  expect(memory.config.endpoint).toBe(NEW);
  vi.advanceTimersByTime(1_000);
  expect(memory.resources).toEqual([{ id: "v1alpha1", version: 3, text: config }]);
  memory.try(next, 1_000);
  memory.keep(next);
  vi.advanceTimersByTime(1_000);
  expect(memory.resources).toEqual([
    { id: "persistent", version: 1, text: next },
    { id: "v1alpha1", version: 5, text: next },
  ]);
});

test("the program reads the same out of it", () => {
  const read = parseMachineConfig(config);
  expect(read).toMatchObject({ type: "controlplane", hostname: "small-1", endpoint: OLD, issuers: [OLD] });
  expect(read.takesPods).toBe(false);
});

test("a diff has the lines that change", () => {
  const next = config.replace(OLD, NEW);
  expect(diffOf(config, next).split("\n")).toEqual([
    "--- a",
    "+++ b",
    `-        endpoint: ${OLD}`,
    `+        endpoint: ${NEW}`,
  ]);
  expect(diffOf(config, config)).toBe("No changes.");
});
