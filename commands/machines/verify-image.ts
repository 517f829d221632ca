/**
 * S4: the image that the new machine starts from is one of an official release: its SHA-256 is in the release's list, and the list is signed.
 * Images made on demand have no list to hold them against. Cosign itself verifies the signature.
 */
import { open, readFile } from "node:fs/promises";
import path from "node:path";
import { z } from "zod";
import { refuse, type Finding } from "../../analysis/finding.ts";
import { listedChecksum } from "../../analysis/server/checksums.ts";
import { expandHome } from "../../cluster/connect.ts";
import { defineCommand, Refusal, type Context } from "../runtime/context.ts";
import { sha256OfFile } from "../runtime/files.ts";
import { ProcessError, runProcess, type ProcessResult } from "../../cluster/process.ts";

const Spec = z.strictObject({
  file: z.string(),
  checksums: z.string(),
  /** Cosign's, of the list. */
  bundle: z.string(),
  signer: z.union([
    z.strictObject({ key: z.string() }),
    z.strictObject({ identity: z.string(), issuer: z.string() }),
  ]),
});

const LIMIT_SECONDS = 300;

export const verifyImage = defineCommand({
  spec: Spec,
  mutates: false,
  run: async (context, { file, checksums, bundle, signer }) => {
    await demandFiles({ file, checksums, bundle });
    const by =
      "key" in signer
        ? // A key of one's own is in no public log.
          [`--key=${expandHome(signer.key)}`, "--insecure-ignore-tlog=true"]
        : [`--certificate-identity=${signer.identity}`, `--certificate-oidc-issuer=${signer.issuer}`];
    const verified = await cosign(context, [
      "verify-blob",
      `--bundle=${expandHome(bundle)}`,
      ...by,
      expandHome(checksums),
    ]);
    const findings: Finding[] = [];
    if (verified.code !== 0) {
      await demandCurrentCosign(context);
      findings.push(
        refuse(
          "IMAGE-SIGNATURE",
          checksums,
          `cosign does not accept its signature: ${verified.stderr.trim().split("\n").at(-1) ?? ""}`,
          "the list of checksums is signed by who makes the releases",
          "download the list and the bundle again. For another signer, set server.image.identity or .key. Without a key, cosign must be able to fetch Sigstore's trusted root",
        ),
      );
    }
    const name = path.basename(file);
    const listed = listedChecksum(await readFile(expandHome(checksums), "utf8"), name);
    const found = await sha256OfFile(expandHome(file));
    if (listed !== found) {
      findings.push(
        refuse(
          "IMAGE-CHECKSUM",
          file,
          listed === null
            ? `${name} is not in the list`
            : `has the SHA-256 ${found}, and ${listed} is listed`,
          "an image that differs from the release in a single bit is another one",
          "take it from the release page again, under its own name",
        ),
      );
    }
    const seen = { file: name, sha256: found, listed, signer, cosign: verified.stderr.trim() };
    if (findings.length > 0) throw new Refusal("this image is not to be installed", findings, seen);
    return { summary: `${name} is of the release: sha256 ${found}, list signed`, seen };
  },
});

/** @param files  paths by the name of their setting */
async function demandFiles(files: Readonly<Record<string, string>>): Promise<void> {
  const findings: Finding[] = [];
  for (const [setting, file] of Object.entries(files)) {
    try {
      const handle = await open(expandHome(file));
      await handle.read().finally(() => handle.close());
    } catch (error) {
      findings.push(
        refuse(
          "IMAGE-FILE",
          `cluster-migration:server.image.${setting}`,
          `'${file}' cannot be read: ${(error as NodeJS.ErrnoException).code ?? "unknown reason"}`,
          "the image, the list of checksums and its bundle are local files",
          "download it from the release page, or correct the path",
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
async function demandCurrentCosign(context: Context): Promise<void> {
  const { stdout, stderr } = await cosign(context, ["version", "--json"]);
  const version = /"gitVersion":\s*"(v?[012]\.[^"]*)"/.exec(stdout + stderr)?.[1];
  if (version !== undefined) throw unusableCosign(`is ${version}, and could not verify the bundle`);
}

const unusableCosign = (message: string): Refusal =>
  new Refusal("the image was not verified", [
    refuse(
      "IMAGE-COSIGN",
      "cosign",
      message,
      "cosign 3 reads both bundle formats; older releases may reject a valid bundle (sigstore/cosign, cmd/cosign/cli/verify/verify_blob.go)",
      "put cosign 3 or later on PATH, then run pulumi up again",
    ),
  ]);
