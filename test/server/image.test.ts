/** An image is installed only when it is the release's, and the release's list is signed. Cosign itself is the lab's to try. */
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Refusal } from "../../commands/runtime/context.ts";
import { sha256 } from "../../commands/runtime/files.ts";
import { verifyImage } from "../../commands/machines/verify-image.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { temporaryFolder, testContext, untouchable } from "../commands/context.ts";
import { FakeTalosctl } from "./fake-talosctl.ts";

withCleanup();

let folder: string;
let before: string | undefined;
beforeEach(() => {
  const fake = new FakeTalosctl(temporaryFolder());
  folder = fake.folder;
  before = process.env["PATH"];
  process.env["PATH"] = `${fake.bin}:${before ?? ""}`;
  fake.script(
    "cosign",
    '#!/bin/sh\n[ "$1" != version ] || exec cat "@/version"\n[ -e "@/forged" ] || exit 0\necho "Error: invalid signature" >&2\nexit 1\n',
  );
  cosignIs("v3.0.4+dirty");
  writeFileSync(path.join(folder, "bundle"), "{}");
  writeFileSync(path.join(folder, "metal-amd64.iso"), "image");
  writeFileSync(
    path.join(folder, "sha256sum.txt"),
    `${sha256("other")}  _out/metal-arm64.iso\n${sha256("image")}  _out/metal-amd64.iso\n`,
  );
});
afterEach(() => {
  process.env["PATH"] = before;
});

function cosignIs(gitVersion: string): void {
  writeFileSync(path.join(folder, "version"), JSON.stringify({ gitVersion }, null, 2));
}

const run = (signer: object = { key: "cosign.pub" }) =>
  verifyImage.run(testContext(untouchable), {
    file: path.join(folder, "metal-amd64.iso"),
    checksums: path.join(folder, "sha256sum.txt"),
    bundle: path.join(folder, "bundle"),
    signer,
  });
const refusal = async (): Promise<readonly string[]> =>
  await run().then(
    () => [],
    (error: unknown) => (error as Refusal).findings.map(({ code }) => code),
  );

it("is verified by its line in the list, and the list by its signature", async () => {
  expect((await run()).summary).toContain(sha256("image"));
});

it("is refused when a bit differs, when it is in no list, and when the list is not signed: all at once", async () => {
  writeFileSync(path.join(folder, "metal-amd64.iso"), "imagf");
  expect(await refusal()).toEqual(["IMAGE-CHECKSUM"]);
  writeFileSync(path.join(folder, "sha256sum.txt"), `${sha256("imagf")}  other.iso\n`);
  writeFileSync(path.join(folder, "forged"), "");
  expect(await refusal()).toEqual(["IMAGE-SIGNATURE", "IMAGE-CHECKSUM"]);
});

it("blames cosign 2, not the signature, if it cannot verify the bundle", async () => {
  cosignIs("v2.4.1");
  expect(await refusal()).toEqual([]);
  writeFileSync(path.join(folder, "forged"), "");
  expect(await refusal()).toEqual(["IMAGE-COSIGN"]);
});

it("reports a missing cosign", async () => {
  process.env["PATH"] = folder;
  expect(await refusal()).toEqual(["IMAGE-COSIGN"]);
});

it("reports all missing files at once", async () => {
  for (const name of ["bundle", "metal-amd64.iso"]) rmSync(path.join(folder, name));
  expect(await refusal()).toEqual(["IMAGE-FILE", "IMAGE-FILE"]);
});
