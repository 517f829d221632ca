/** API servers: the issuers in their flags, and the names in the certificates that they serve. */
import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { z } from "zod";
import type { ApiServerFacts } from "../../analysis/world.ts";
import { errorText } from "../../analysis/support/text.ts";
import { FILE_VALUE, fileProblem } from "./validate.ts";
import type { InputFile, Located, FileLocation } from "./location.ts";

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/;
const ISSUER = "--service-account-issuer";

/** The fields that are read from an API server's pod. */
const ServerPod = z.object({
  // Up to 1.8, Talos set only `k8s-app` (siderolabs/talos#9484).
  metadata: z.object({
    labels: z.union([
      z.object({ component: z.literal("kube-apiserver") }),
      z.object({ "k8s-app": z.literal("kube-apiserver") }),
    ]),
  }),
  spec: z.object({
    nodeName: z.string(),
    containers: z.array(
      z.object({ command: z.array(z.string()).default([]), args: z.array(z.string()).default([]) }),
    ),
  }),
  status: z.object({ hostIP: z.string().optional() }).optional(),
});

export interface Certificate {
  readonly file: string;
  readonly names: readonly string[];
}

/** Excludes JSON and YAML that merely contain a certificate. The output of `openssl x509 -text` only looks like YAML. */
export const isCertificate = ({ text }: InputFile): boolean =>
  !/^\s*[[{]|^(?!Certificate:)[A-Za-z]+:/.test(text) && PEM.test(text);

/**
 * Reads a file's first certificate, because `openssl s_client -showcerts` prints the server's certificate before its
 * issuers.
 */
export function certificateIn(file: InputFile, problems: Located[]): Certificate | null {
  try {
    const { subjectAltName = "" } = new X509Certificate(PEM.exec(file.text)?.[0] ?? "");
    const names = [...subjectAltName.matchAll(/(?:DNS|IP Address):("[^"]*"|[^,]+)/g)].map(([, name = ""]) =>
      name.trim(),
    );
    return { file: file.name, names };
  } catch (error) {
    const location: FileLocation = { file: file.name, start: 0, path: [] };
    problems.push(
      fileProblem(FILE_VALUE, location, `has a certificate that cannot be read: ${errorText(error)}`, {
        rule: "a certificate must be in PEM format",
        repair: "save it again: openssl s_client -connect HOST:6443 </dev/null",
      }),
    );
    return null;
  }
}

/**
 * Assigns each certificate to one machine. A certificate usually has its machine's name or address, but often those of all
 * the other machines too. A certificate that matches no machine still belongs to some server, which is then named after the
 * file.
 */
export function apiServers(
  pods: readonly unknown[],
  certificates: readonly Certificate[],
): readonly ApiServerFacts[] | undefined {
  const servers = pods.flatMap((pod) => {
    const parsed = ServerPod.safeParse(pod);
    if (!parsed.success) return [];
    const { spec, status } = parsed.data;
    const issuers = spec.containers
      .map(({ command, args }) => [...command, ...args])
      .flatMap((words) =>
        words.flatMap((word, index) =>
          word === ISSUER
            ? words.slice(index + 1, index + 2)
            : word.startsWith(`${ISSUER}=`)
              ? word.slice(ISSUER.length + 1)
              : [],
        ),
      );
    return [{ name: spec.nodeName, machine: status?.hostIP ?? spec.nodeName, issuers }];
  });
  const unassigned = new Set(certificates);
  const assigned = new Map<string, Certificate>();
  for (const fits of [isFileOf, isFor, () => true]) {
    for (const server of servers) {
      const own = assigned.has(server.machine) ? undefined : [...unassigned].find((one) => fits(one, server));
      if (own === undefined) continue;
      assigned.set(server.machine, own);
      unassigned.delete(own);
    }
  }
  const all = [
    ...servers.map(({ name, machine, issuers }) => {
      const own = assigned.get(machine);
      return {
        name: own === undefined || isFileOf(own, { name }) || isFor(own, { name, machine }) ? name : own.file,
        ...(issuers.length === 0 ? {} : { issuers }),
        ...(own === undefined ? {} : { certificateNames: own.names }),
      };
    }),
    ...[...unassigned].map(({ file, names }) => ({ name: file, certificateNames: names })),
  ];
  return all.length === 0 ? undefined : all;
}

interface Server {
  readonly name: string;
  readonly machine: string;
}

const isFileOf = ({ file }: Certificate, { name }: Pick<Server, "name">): boolean =>
  file.split(/[^\w-]/).includes(name);

const isFor = ({ names }: Certificate, { name, machine }: Server): boolean =>
  names.some((one) => same(one, name) || same(one, machine));

/** IPv6 addresses are written in many ways. */
const same = (one: string, other: string): boolean =>
  one.toLowerCase() === other.toLowerCase() ||
  (isIP(one) === 6 &&
    isIP(other) === 6 &&
    new URL(`http://[${one}]`).hostname === new URL(`http://[${other}]`).hostname);
