/** Finds the controllers that would set a DNS record back to the old load balancer. */
import type { RecordFacts } from "../aws.ts";
import { podKey, type DnsControllerFacts, type Inventory, type PodFacts } from "../inventory.ts";
import { Owners } from "../workloads/owners.ts";

export interface Writer {
  /** `external-dns (Deployment kube-system/external-dns)`. */
  readonly text: string;
  /** False if its ownership of the name cannot be read. */
  readonly certain: boolean;
  /** How to keep it from writing. */
  readonly stop: string;
}

type Ownership = "yes" | "maybe" | "no";
type Flags = DnsControllerFacts["flags"];

/** Returns the running controllers that own the name, or may own it. `zoneId` is undefined outside Route 53. */
export function writersOf(
  inventory: Inventory,
  records: readonly RecordFacts[],
  zoneId: string | undefined,
  name: string,
): Writer[] {
  const writers = inventory.pods.flatMap((pod) => {
    const { dnsController: controller, phase } = pod;
    if (controller === undefined || phase === "Succeeded" || phase === "Failed") return [];
    const owns =
      controller.kind === "external-dns"
        ? externalDnsOwns(controller, records, zoneId, name)
        : dnsControllerOwns(controller, inventory, name);
    return owns === "no" ? [] : { ...describe(pod, controller, inventory), certain: owns === "yes" };
  });
  return [...new Map(writers.map((writer) => [writer.text, writer])).values()];
}

function externalDnsOwns(
  { flags, incomplete }: DnsControllerFacts,
  records: readonly RecordFacts[],
  zoneId: string | undefined,
  name: string,
): Ownership {
  const flag = (key: string): string | undefined => flags[key]?.at(-1);
  if (isOn(flag("dry-run")) || flag("policy") === "create-only" || !inScope(flags, zoneId, name)) return "no";
  const registry = flag("registry") ?? "txt";
  // Without a registry, it changes any record that one of its sources names.
  if (zoneId === undefined || registry !== "txt") return "maybe";
  const names = registryNames(flags, name);
  const entries = records
    .filter((one) => one.type === "TXT" && one.zoneId === zoneId && names.includes(one.name))
    .map(({ values }) => values.flatMap((value) => value.replaceAll('"', "").split(",")));
  const ownedBy = (id: string): boolean =>
    entries.some(
      (entry) => entry.includes("heritage=external-dns") && entry.includes(`external-dns/owner=${id}`),
    );
  if ([flag("txt-owner-id") ?? "default", ...(flags["migrate-from-txt-owner"] ?? [])].some(ownedBy))
    return "yes";
  return incomplete || (isOn(flag("txt-encrypt-enabled")) && entries.length > 0) ? "maybe" : "no";
}

const isOn = (value: string | undefined): boolean => value === "true" || value === "1";

/** Source: external-dns, endpoint/domain_filter.go and ZoneIDFilter. */
function inScope(flags: Flags, zoneId: string | undefined, name: string): boolean {
  const list = (key: string): string[] => (flags[key] ?? []).filter((value) => value !== "");
  const covers = (filter: string): boolean => {
    const domain = filter.toLowerCase().replace(/\.$/, "");
    return domain.startsWith(".") ? name.endsWith(domain) : `.${name}`.endsWith(`.${domain}`);
  };
  const [domains, zones] = [list("domain-filter"), list("zone-id-filter")];
  // A regex overrides both lists of domains. It has Go's syntax, so it is assumed to match.
  const hasRegex = [...list("regex-domain-filter"), ...list("regex-domain-exclusion")].length > 0;
  const listed = !list("exclude-domains").some(covers) && (domains.length === 0 || domains.some(covers));
  return (
    (hasRegex || listed) &&
    (zones.length === 0 || zoneId === undefined || zones.some((id) => `/hostedzone/${zoneId}`.endsWith(id)))
  );
}

const TYPE = "%{record_type}";

/** The names of a record's TXT entries, without and with its type. Source: external-dns, docs/registry/txt.md and ToTXTName. */
function registryNames(flags: Flags, name: string): string[] {
  const [prefix = "", suffix = "", wildcard = ""] = [
    "txt-prefix",
    "txt-suffix",
    "txt-wildcard-replacement",
  ].map((key) => flags[key]?.at(-1)?.toLowerCase());
  const [first = "", ...domain] = name.split(".");
  const label = first === "*" && wildcard !== "" ? wildcard : first;
  return ["", "a", "aaaa", "cname"].map((type) => {
    const marker = type === "" || `${prefix}${suffix}`.includes(TYPE) ? "" : `${type}-`;
    return [`${prefix}${marker}${label}${suffix}`.replaceAll(TYPE, type), ...domain].join(".");
  });
}

/** It has no registry. It writes the names in Services' annotations and, unless that is turned off, the hosts of Ingresses. */
function dnsControllerOwns({ flags }: DnsControllerFacts, { services }: Inventory, name: string): Ownership {
  if (services === undefined) return "maybe";
  if (services.some(({ dnsControllerNames = [] }) => dnsControllerNames.includes(name))) return "yes";
  return flags["watch-ingress"]?.at(-1) === "false" ? "no" : "maybe";
}

function describe(
  pod: PodFacts,
  { kind }: DnsControllerFacts,
  { workloads }: Inventory,
): Omit<Writer, "certain"> {
  const owner = new Owners(workloads).topOf(pod);
  const text = `${kind} (${owner?.kind ?? "Pod"} ${podKey(owner ?? pod)})`;
  if (kind === "dns-controller")
    return {
      text,
      stop: "keep dns-controller running, because it also writes the API's names. Turn off its watchIngress setting, and remove the name from the Service's dns.alpha.kubernetes.io annotation. It deletes a record that it sees removed, so scale it to zero during that edit",
    };
  if (typeof owner?.replicas !== "number") return { text, stop: `stop ${text}` };
  const tool = workloads.find((one) => one.kind === owner.kind && podKey(one) === podKey(owner))?.managedBy;
  const scale = `run: kubectl -n ${owner.namespace} scale ${owner.kind.toLowerCase()} ${owner.name} --replicas=0`;
  return {
    text,
    stop: tool === undefined ? scale : `keep ${tool} from scaling it back up, and ${scale}`,
  };
}
