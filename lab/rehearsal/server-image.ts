/** An image as an official release has it: with a list of checksums that cosign has signed, by a key pair made here. */
import { execFile } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";

/** Files in the operator's folder. */
export const IMAGE = {
  file: "metal-amd64.iso",
  checksums: "sha256sum.txt",
  bundle: "sha256sum.txt.bundle",
  key: "cosign.pub",
} as const;

const run = promisify(execFile);
/** cosign requires a password. The key lasts only as long as the lab. */
const ENV = { COSIGN_PASSWORD: "rehearsal", COSIGN_YES: "true" } as const;

export async function makeImage(cosign: string, folder: string): Promise<void> {
  const content = randomBytes(256 * 1_024);
  await writeFile(path.join(folder, IMAGE.file), content);
  const sha256 = createHash("sha256").update(content).digest("hex");
  const other = createHash("sha256").update("another").digest("hex");
  await writeFile(
    path.join(folder, IMAGE.checksums),
    `${other}  initramfs-amd64.xz\n${sha256}  ${IMAGE.file}\n`,
  );
  const options = { cwd: folder, env: { ...process.env, ...ENV, HOME: folder } };
  await run(cosign, ["generate-key-pair"], options);
  await run(
    cosign,
    [
      "sign-blob",
      "--key=cosign.key",
      `--bundle=${IMAGE.bundle}`,
      // A rehearsal needs no entry in a public log.
      "--tlog-upload=false",
      "--use-signing-config=false",
      "--yes",
      IMAGE.checksums,
    ],
    options,
  );
}
