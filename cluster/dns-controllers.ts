/** Recognises external-dns and kOps's dns-controller by their images, and reads which records they write. */
import type { V1Container, V1Pod, V1Service } from "@kubernetes/client-node";
import type { PodFacts, ServiceFacts } from "../analysis/inventory.ts";
import { plainName } from "../analysis/support/hosts.ts";

/** Sources: external-dns, docs/flags.md and pkg/apis/externaldns/types.go; kOps, dns-controller/cmd/dns-controller/main.go. */
const FLAGS = [
  "domain-filter",
  "dry-run",
  "exclude-domains",
  "migrate-from-txt-owner",
  "policy",
  "regex-domain-exclusion",
  "regex-domain-filter",
  "registry",
  "txt-encrypt-enabled",
  "txt-owner-id",
  "txt-prefix",
  "txt-suffix",
  "txt-wildcard-replacement",
  "watch-ingress",
  "zone-id-filter",
];

export function dnsControllerOf({ spec }: V1Pod): Pick<PodFacts, "dnsController"> {
  for (const container of spec?.containers ?? []) {
    const kind = /(?:^|[/-])(external-dns|dns-controller)(?:[:@][^/]*)?$/.exec(container.image ?? "")?.[1];
    if (kind !== "external-dns" && kind !== "dns-controller") continue;
    const given = FLAGS.map((flag) => [flag, valuesOf(container, flag)] as const).filter(
      ([, values]) => values.length > 0,
    );
    const literal = given.filter(([, values]) => !values.some((value) => value.includes("$(")));
    const incomplete =
      literal.length < given.length ||
      (container.envFrom ?? []).length > 0 ||
      (container.command?.[0] ?? "").endsWith("sh");
    return { dnsController: { kind, flags: Object.fromEntries(literal), incomplete } };
  }
  return {};
}

/** A flag is `--flag=value`, `--flag value`, a bare `--flag`, or the variable EXTERNAL_DNS_FLAG with a value on each line. */
function valuesOf({ command = [], args = [], env = [] }: V1Container, flag: string): string[] {
  const values = [...command, ...args].flatMap((word, index, words) => {
    if (word.startsWith(`--${flag}=`)) return word.slice(word.indexOf("=") + 1);
    if (word !== `--${flag}`) return [];
    const next = words[index + 1];
    return next === undefined || next.startsWith("--") ? "true" : next;
  });
  if (values.length > 0) return values;
  const variable = `EXTERNAL_DNS_${flag.toUpperCase().replaceAll("-", "_")}`;
  return env
    .filter(({ name }) => name === variable)
    .flatMap(({ value = `$(${variable})` }) => value.split("\n"));
}

/** Source: kOps, dns-controller/pkg/watchers/service.go. */
export function dnsControllerNamesOf({ metadata }: V1Service): Pick<ServiceFacts, "dnsControllerNames"> {
  const names = ["external", "internal"]
    .flatMap((side) => metadata?.annotations?.[`dns.alpha.kubernetes.io/${side}`]?.split(",") ?? [])
    .map((name) => plainName(name.trim()));
  return names.length === 0 ? {} : { dnsControllerNames: names };
}
