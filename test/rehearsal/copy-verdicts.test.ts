import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { describeChanges, Ledger } from "../../lab/rehearsal/copy/ledger.ts";
import { reveals } from "../../lab/rehearsal/copy/secrets.ts";

const group = (settings: Record<string, unknown>, id = "nodes") => ({ kind: "group", id, settings });
const at = (by: string, seconds: number) => () => ({ by, at: seconds * 1_000 });

it("reports how long a setting differed, and ignores new resources", () => {
  const ledger = new Ledger([group({ tag: 1 })]);
  ledger.record([group({ suspended: true }), group({ tag: 2 }, "copy")], at("taint", 10));
  ledger.record([group({ suspended: true })], at("drain", 20));
  ledger.record([group({ suspended: true, tag: 1 })], at("retire", 45));
  expect(describeChanges(ledger.changes)).toEqual([
    "group nodes, from taint to retire (35 s): tag",
    "group nodes, from taint on: suspended",
  ]);
});

it("accepts only the settings that the owner changed", () => {
  const ledger = new Ledger([group({ size: 3 })]);
  const held = [group({ size: 1, suspended: true })];
  ledger.record(held, at("drain", 1));
  ledger.accept(held, [group({ size: 0, suspended: true })], 2);
  expect(ledger.open.map(({ setting }) => setting)).toEqual(["suspended"]);
});

it("reports a deletion unless the owner made it", () => {
  const ledger = new Ledger([group({}, "a"), group({}, "b")]);
  ledger.record([group({}, "b")], at("retire", 1));
  ledger.accept([group({}, "b")], [], 2);
  expect(describeChanges(ledger.open)).toEqual(["group a, from retire on: deleted"]);
});

const SCRIPT = "#!/bin/bash\nkubeadm join --token abc.def\n";

it.each([
  ["plain text", SCRIPT],
  ["base64", Buffer.from(SCRIPT).toString("base64")],
  ["gzip", gzipSync(SCRIPT).toString("base64")],
  ["truncated gzip", gzipSync(SCRIPT).toString("base64").slice(0, -8)],
])("finds a secret in %s", (_, value) => {
  expect(reveals(`userData: "${value}"`, "abc.def")).toBe(true);
  expect(reveals(`userData: "${value}"`, "abc.xyz")).toBe(false);
});
