/** API servers: the issuers in their flags, and the names in the certificates that they serve. */
import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { z } from "zod";
import type { ApiServerFacts } from "../../analysis/world.ts";
import { fileProblem } from "./check.ts";
import type { GivenFile, Located, Place } from "./place.ts";

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/;
const ISSUER = "--service-account-issuer";

/** Of a pod, as far as it tells something about its API server. */
const ServerPod = z.object({
  // Those of Talos had `k8s-app` alone up to 1.8 (siderolabs/talos#9484).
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

/** And no document that has one somewhere in it; `openssl x509 -text` begins like one. */
export const isCertificate = ({ text }: GivenFile): boolean =>
  !/^\s*[[{]|^(?!Certificate:)[A-Za-z]+:/.test(text) && PEM.test(text);

/** The first one of a file: `openssl s_client -showcerts` prints the server's own before those that signed it. */
export function certificateIn(file: GivenFile, problems: Located[]): Certificate | null {
  try {
    const { subjectAltName = "" } = new X509Certificate(PEM.exec(file.text)?.[0] ?? "");
    const names = [...subjectAltName.matchAll(/(?:DNS|IP Address):("[^"]*"|[^,]+)/g)].map(([, name = ""]) =>
      name.trim(),
    );
    return { file: file.name, names };
  } catch (error) {
    const place: Place = { file: file.name, start: 0, path: [] };
    problems.push(
      fileProblem(place, `has a certificate that cannot be read: ${(error as Error).message}`, {
        rule: "a certificate in PEM form",
        repair: "save it again: openssl s_client -connect HOST:6443 </dev/null",
      }),
    );
    return null;
  }
}

/**
 * Each certificate goes to one machine: its own has its name or address, as kubeadm and others put them, but often those of all others
 * too. One that fits none is some server's all the same, and is called by its file.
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
  const left = new Set(certificates);
  const taken = new Map<string, Certificate>();
  for (const fits of [isFileOf, isFor, () => true]) {
    for (const server of servers) {
      const own = taken.has(server.machine) ? undefined : [...left].find((one) => fits(one, server));
      if (own === undefined) continue;
      taken.set(server.machine, own);
      left.delete(own);
    }
  }
  const all = [
    ...servers.map(({ name, machine, issuers }) => {
      const own = taken.get(machine);
      return {
        name: own === undefined || isFileOf(own, { name }) || isFor(own, { name, machine }) ? name : own.file,
        ...(issuers.length === 0 ? {} : { issuers }),
        ...(own === undefined ? {} : { certificateNames: own.names }),
      };
    }),
    ...[...left].map(({ file, names }) => ({ name: file, certificateNames: names })),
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
