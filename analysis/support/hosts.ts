/** Names and addresses of servers, equal whatever way they are written. */

/** Null: no URL with a host. IPv6 addresses come without their brackets. */
export function hostOf(url: string): string | null {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) return null;
  return new URL(url).hostname.replace(/^\[|\]$/g, "");
}

/** As a client compares a certificate's name: without case, addresses as addresses, and `*` for the first label alone. */
export function sameHost(certified: string, host: string): boolean {
  const [own, asked] = [plainHost(certified), plainHost(host)];
  if (own === asked) return true;
  return own.startsWith("*.") && asked.includes(".") && asked.slice(asked.indexOf(".")) === own.slice(1);
}

/** In lower case; an address in its shortest form, which is what URLs come down to. */
export function plainHost(text: string): string {
  const plain = text.toLowerCase().replace(/\.$/, "");
  const url = plain.includes(":") ? `http://[${plain}]` : `http://${plain}`;
  return /^[\d.]+$|:/.test(plain) ? (hostOf(url) ?? plain) : plain;
}

/** A DNS name in the form in which names are compared: lower case, no final dot. */
export const plainName = (name: string): string => name.toLowerCase().replace(/\.$/, "");

/** An etcd endpoint as `host:port`. */
export const plainEndpoint = (endpoint: string): string =>
  endpoint.replace(/^https?:\/\//, "").replace(/\/$/, "");
