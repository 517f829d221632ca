/** Certificates for TLS listeners: imported into moto's ACM, with the keys kept for the data plane. */
import { mkdtemp, readFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { LabError } from "../cluster/errors.ts";
import { CREDENTIALS } from "./endpoint/clients.ts";
import type { World } from "./world.ts";

export interface Certificate {
  readonly arn: string;
  /** The authority that clients must trust. Each certificate has its own. */
  readonly pem: string;
}

export async function importCertificate(
  names: readonly string[],
  { dir, motoUrl, world }: { readonly dir: string; readonly motoUrl: string; readonly world: World },
): Promise<Certificate> {
  const { authority, issue } = await import("../cluster/certificates.ts");
  const { ExtendedKeyUsage } = await import("@peculiar/x509");
  const folder = await mkdtemp(join(dir, "acm-"));
  const pair = (name: string) => ({ cert: join(folder, `${name}.crt`), key: join(folder, `${name}.key`) });
  const [ca, server] = [pair("ca"), pair("server")];
  await issue(await authority(ca, "lab-acm"), server, {
    name: [{ CN: names.slice(0, 1) }],
    dns: names,
    usages: [ExtendedKeyUsage.serverAuth],
  });
  const [cert, key] = await Promise.all([readFile(server.cert, "utf8"), readFile(server.key, "utf8")]);
  // One call does not justify another SDK client. moto only reads the scope of the signature.
  const answer = await fetch(motoUrl, {
    method: "POST",
    headers: {
      authorization: `AWS4-HMAC-SHA256 Credential=${CREDENTIALS.accessKeyId}/20200101/${world.region}/acm/aws4_request`,
      "content-type": "application/x-amz-json-1.1",
      "x-amz-target": "CertificateManager.ImportCertificate",
    },
    body: JSON.stringify({ Certificate: btoa(cert), PrivateKey: btoa(key) }),
  });
  if (!answer.ok)
    throw new LabError(`moto refused the certificate for ${names.join(", ")}: ${await answer.text()}`);
  const arn = z.object({ CertificateArn: z.string() }).parse(await answer.json()).CertificateArn;
  world.certificates.set(arn, { cert, key });
  return { arn, pem: await readFile(ca.cert, "utf8") };
}
