/** A worker speaks to nobody from outside: it is asked through a control plane, of which one may be off by then. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Talosctl } from "../../cluster/talos/talosctl.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { temporaryFolder } from "../commands/context.ts";
import { FakeTalosctl } from "./fake-talosctl.ts";

withCleanup();

const [OFF, ON, WORKER] = ["10.0.0.1", "10.0.0.9", "10.0.0.2"] as const;

let fake: FakeTalosctl;
let before: string | undefined;
beforeEach(() => {
  fake = new FakeTalosctl(temporaryFolder());
  before = process.env["PATH"];
  process.env["PATH"] = `${fake.bin}:${before ?? ""}`;
  // Packets to a machine that is off are lost: nobody says no.
  fake.script(
    "talosctl",
    `#!/bin/sh\nfor one; do case $one in --endpoints=*) by=\${one#--endpoints=};; esac; done\necho "$by" >> "@/asked"\n[ "$by" = ${OFF} ] && exec sleep 60\necho "$1 by $by"\n`,
  );
});
afterEach(() => {
  process.env["PATH"] = before;
});

it("is reached although the first control plane is off, which is not waited for again", async () => {
  const talos = new Talosctl(
    { config: "talosconfig", controlPlanes: [OFF, ON], workers: [WORKER] },
    { signal: new AbortController().signal },
  );
  expect(await talos.run(["mounts"], WORKER, 1)).toBe(`mounts by ${ON}`);
  expect(await talos.run(["version"], WORKER, 1)).toBe(`version by ${ON}`);
  expect(readFileSync(path.join(fake.folder, "asked"), "utf8")).toBe(`${OFF}\n${ON}\n${ON}\n`);
  await expect(talos.run(["version"], OFF, 1)).rejects.toThrow("did not end within 1 s");
});
