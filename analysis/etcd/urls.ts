/**
 * Where a member of etcd is reached once its machine is another one. Its data moves with its volume; its address does not.
 */

/** What stands for a member in the config: one Auto Scaling group, and the addresses of its running instances. */
export interface MemberGroup {
  readonly group: string;
  readonly addresses: readonly string[];
}

export interface EndpointQuestion {
  /** As the config has them. */
  readonly endpoints: readonly string[];
  readonly groups: readonly MemberGroup[];
  readonly scheme: string;
  readonly port: number;
}

/** Without the brackets of IPv6; empty for what is no URL. */
export const hostOf = (url: string): string =>
  URL.canParse(url) ? new URL(url).hostname.replace(/^\[(.*)\]$/, "$1") : "";

/** False for a name: whoever keeps the name leads it to the member's new address. An address stays where it was. */
export function isAddress(url: string): boolean {
  const host = hostOf(url);
  return host.includes(":") || /^\d+(\.\d+){3}$/.test(host);
}

/**
 * Endpoints at this moment. Names are kept, since they follow their members by themselves; as soon as one is an address, all
 * are told by the groups' running instances.
 */
export function endpointsNow({ endpoints, groups, scheme, port }: EndpointQuestion): readonly string[] {
  if (!endpoints.some(isAddress)) return endpoints;
  return groups.flatMap(({ addresses }) =>
    addresses.map((address) => `${scheme}://${inUrl(address)}:${port}`),
  );
}

/**
 * The peer URLs that a member has to be known by when its machine has this address. Those with a name are kept.
 * @param urls  as `etcdctl member list` has them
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
