/** Finds addresses and subnets in the new machine's config that still belong to the old machine. */
import { defineRule, type Finding } from "../finding.ts";
import { contains, parseRange, type Range } from "../vpc/ranges.ts";
import type { MachineConfigFacts } from "./facts.ts";

/** Flags of etcd that may hold the member's own address (Talos Linux, services/etcd.go). */
export const ETCD_URL_ARGS = [
  "advertise-client-urls",
  "initial-advertise-peer-urls",
  "listen-metrics-urls",
] as const;

/** The addresses of both control planes in the stack's config. */
export interface Addresses {
  readonly old: string;
  readonly new: string;
}

const JOIN_ADDRESS = defineRule({
  code: "JOIN-ADDRESS",
  severity: "refuse",
  rule: "the old and the new machine run at the same time, so each needs its own addresses",
  repair: "replace it with an address of the new machine",
});

const JOIN_SUBNET = defineRule({
  code: "JOIN-SUBNET",
  severity: "refuse",
  rule: "etcd and the kubelet do not start until an address of the machine matches their subnets (Talos Linux, controllers/etcd/spec.go and controllers/k8s/nodeip.go)",
  repair: "set it to the /32 of an address of the new machine",
});

export function ownAddressFindings(
  subject: string,
  old: MachineConfigFacts,
  candidate: MachineConfigFacts,
  addresses: Addresses,
): Finding[] {
  const known = (config: MachineConfigFacts, given: string): string[] => [
    ...new Set([given, ...(config.addresses ?? []).map(({ address }) => address)]),
  ];
  const ofOld = known(old, addresses.old);
  const ofNew = known(candidate, addresses.new).filter((address) => address !== addresses.old);
  const copied = (candidate.addresses ?? [])
    .filter(({ address }) => ofOld.includes(address))
    .map(({ path, address }) =>
      JOIN_ADDRESS(subject, `has the old machine's address ${address} in ${path}`, {
        // Any other address may repeat on purpose, in a separate network.
        severity: address === addresses.old ? "refuse" : "warn",
        repair: `${JOIN_ADDRESS.repair}, such as ${addresses.new}`,
      }),
    );
  const unmatched = Object.entries(candidate.subnets ?? {})
    .filter(([, subnets]) => subnets.length > 0 && !ofNew.some((address) => selects(subnets, address)))
    .map(([path, subnets]) => {
      // DHCP may give the machine more addresses, so only a list that fits the old machine is refused.
      const fitsOld = ofOld.some((address) => selects(subnets, address));
      return JOIN_SUBNET(
        subject,
        `${path} is ${subnets.join(", ")}, which selects ${fitsOld ? "the old machine but " : ""}no known address of the new machine (${ofNew.join(", ")})`,
        {
          severity: fitsOld ? "refuse" : "warn",
          repair: `set it to ${addresses.new}/32, or to the /32 of another address that the new machine gets`,
        },
      );
    });
  return [...copied, ...unmatched];
}

const rangeOf = (text: string): Range | null => parseRange(text.includes("/") ? text : `${text}/32`);

/** An entry with `!` excludes addresses (v1alpha1_types.go, advertisedSubnets). IPv6 entries select nothing, because the plan is IPv4 only. */
function selects(subnets: readonly string[], address: string): boolean {
  const own = rangeOf(address);
  const last = subnets.findLast((entry) => {
    const range = rangeOf(entry.replace(/^!/, ""));
    return own !== null && range !== null && contains(range, own);
  });
  return last !== undefined && !last.startsWith("!");
}
