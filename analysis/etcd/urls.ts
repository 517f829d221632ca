/** The URLs of an etcd member after it has moved. Its data moves with its volume, but its address changes. */
import { hostOf } from "../support/hosts.ts";

/** A member's Auto Scaling group, and the addresses of its running instances. */
export interface MemberGroup {
  readonly group: string;
  readonly addresses: readonly string[];
}

export interface EndpointQuestion {
  /** The endpoints in the config. */
  readonly endpoints: readonly string[];
  readonly groups: readonly MemberGroup[];
  readonly scheme: string;
  readonly port: number;
}

/** Whether the URL's host is an IP address. Unlike a DNS name, an address cannot follow the member. */
export function isAddress(url: string): boolean {
  const host = hostOf(url) ?? "";
  return host.includes(":") || /^\d+(\.\d+){3}$/.test(host);
}

/** The configured endpoints if all are DNS names; otherwise the addresses of the groups' running instances. */
export function currentEndpoints({ endpoints, groups, scheme, port }: EndpointQuestion): readonly string[] {
  if (!endpoints.some(isAddress)) return endpoints;
  return groups.flatMap(({ addresses }) =>
    addresses.map((address) => `${scheme}://${inUrl(address)}:${port}`),
  );
}

/**
 * A member's peer URLs once its machine has this address. URLs with a DNS name stay as they are.
 * @param urls  from `etcdctl member list`
 */
export function peerUrlsAt(urls: readonly string[], address: string): readonly string[] {
  const moved = urls.map((url) => {
    if (!isAddress(url)) return url;
    const { protocol, port } = new URL(url);
    return `${protocol}//${inUrl(address)}${port === "" ? "" : `:${port}`}`;
  });
  return [...new Set(moved)];
}

const inUrl = (address: string): string => (address.includes(":") ? `[${address}]` : address);
