/**
 * Verifies that the new machine's boot image comes from an official release (S4): its SHA-256 is in the release's
 * checksum list, and cosign accepts the list's signature. Images that are built on demand have no such list.
 */
import { open, readFile } from "node:fs/promises";
import path from "node:path";
import { z } from "zod";
import { defineRule, type Finding } from "../../analysis/finding.ts";
import { listedChecksum } from "../../analysis/server/checksums.ts";
import { expandHome } from "../../cluster/connect.ts";
import { ProcessError, runProcess, type ProcessResult } from "../../cluster/process.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { sha256OfFile } from "../runtime/files.ts";

const IMAGE_FILE = defineRule({
  code: "IMAGE-FILE",
  severity: "refuse",
  rule: "the image, the checksum list and its signature bundle must be readable local files",
  repair: "download the file from the release page, or correct the path",
});

const IMAGE_SIGNATURE = defineRule({
  code: "IMAGE-SIGNATURE",
  severity: "refuse",
  rule: "the checksum list must be signed by the publisher of the release",
  repair:
    "download the list and the bundle again. For another signer, set server.image.identity or .key. Without a key, cosign must be able to fetch Sigstore's trusted root",
});

const IMAGE_CHECKSUM = defineRule({
  code: "IMAGE-CHECKSUM",
  severity: "refuse",
  rule: "the image's SHA-256 must match the release's checksum list",
  repair: "download the image from the release page again, and keep its file name",
});

const IMAGE_COSIGN = defineRule({
  code: "IMAGE-COSIGN",
  severity: "refuse",
  rule: "cosign 3 reads both bundle formats; older releases may reject a valid bundle (sigstore/cosign, cmd/cosign/cli/verify/verify_blob.go)",
  repair: "put cosign 3 or later on PATH, then run `pulumi up` again",
});

const Spec = z.strictObject({
  file: z.string(),
  checksums: z.string(),
  /** The cosign bundle that signs the checksum list. */
  bundle: z.string(),
  signer: z.union([
    z.strictObject({ key: z.string() }),
    z.strictObject({ identity: z.string(), issuer: z.string() }),
  ]),
});

const LIMIT_SECONDS = 300;

export const verifyImage = defineCommand({
  name: "verify-image",
  effect: "looks",
  spec: Spec,
  run: async (context, { file, checksums, bundle, signer }) => {
    await requireFiles({ file, checksums, bundle });
    const signerFlags =
      "key" in signer
        ? // Signatures made with the user's own key are not in a public transparency log.
          [`--key=${expandHome(signer.key)}`, "--insecure-ignore-tlog=true"]
        : [`--certificate-identity=${signer.identity}`, `--certificate-oidc-issuer=${signer.issuer}`];
    const verified = await cosign(context, [
      "verify-blob",
      `--bundle=${expandHome(bundle)}`,
      ...signerFlags,
      expandHome(checksums),
    ]);
    const findings: Finding[] = [];
    if (verified.code !== 0) {
      await requireCurrentCosign(context);
      findings.push(
        IMAGE_SIGNATURE(
          checksums,
          `cosign does not accept its signature: ${verified.stderr.trim().split("\n").at(-1) ?? ""}`,
        ),
      );
    }
    const name = path.basename(file);
    const listed = listedChecksum(await readFile(expandHome(checksums), "utf8"), name);
    const found = await sha256OfFile(expandHome(file));
    if (listed !== found) {
      findings.push(
        IMAGE_CHECKSUM(
          file,
          listed === null
            ? `${name} is not in the list`
            : `has the SHA-256 ${found}, but ${listed} is listed`,
        ),
      );
    }
    const seen = { file: name, sha256: found, listed, signer, cosign: verified.stderr.trim() };
    if (findings.length > 0) throw new Refusal("do not install this image", findings, seen);
    return { summary: `${name} matches the release: sha256 ${found}, list signed`, seen };
  },
});

/** @param files  paths by the name of their setting */
async function requireFiles(files: Readonly<Record<string, string>>): Promise<void> {
  const findings: Finding[] = [];
  for (const [setting, file] of Object.entries(files)) {
    try {
      const handle = await open(expandHome(file));
      await handle.read().finally(() => handle.close());
    } catch (error) {
      findings.push(
        IMAGE_FILE(
          `cluster-migration:server.image.${setting}`,
          `'${file}' cannot be read: ${(error as NodeJS.ErrnoException).code ?? "unknown reason"}`,
        ),
      );
    }
  }
  if (findings.length > 0) throw new Refusal("the image was not verified", findings);
}

async function cosign({ signal }: Context, args: readonly string[]): Promise<ProcessResult> {
  try {
    return await runProcess(["cosign", ...args], { signal, timeoutSeconds: LIMIT_SECONDS });
  } catch (error) {
    throw error instanceof ProcessError ? unusableCosign(error.message) : error;
  }
}

/** Call this after a failed verification. Late releases of cosign 2 detect the new bundle format, so a success needs no such check. */
async function requireCurrentCosign(context: Context): Promise<void> {
  const { stdout, stderr } = await cosign(context, ["version", "--json"]);
  const version = /"gitVersion":\s*"(v?[012]\.[^"]*)"/.exec(stdout + stderr)?.[1];
  if (version !== undefined) throw unusableCosign(`is ${version}, and could not verify the bundle`);
}

const unusableCosign = (message: string): Refusal =>
  new Refusal("the image was not verified", [IMAGE_COSIGN("cosign", message)]);
