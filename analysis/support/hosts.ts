/** Normalises host names and addresses for comparison. */

/** Null unless the text is an HTTP(S) URL. IPv6 addresses are returned without brackets. */
export function hostOf(url: string): string | null {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) return null;
  return new URL(url).hostname.replace(/^\[|\]$/g, "");
}

/**
 * Matches a certificate name as a TLS client does: ignores case, normalises addresses, and lets `*` match the first
 * label.
 */
export function sameHost(certified: string, host: string): boolean {
  const [own, asked] = [plainHost(certified), plainHost(host)];
  if (own === asked) return true;
  return own.startsWith("*.") && asked.includes(".") && asked.slice(asked.indexOf(".")) === own.slice(1);
}

/** Lower case, with an address in the canonical form that URLs use. */
export function plainHost(text: string): string {
  const plain = text.toLowerCase().replace(/\.$/, "");
  const url = plain.includes(":") ? `http://[${plain}]` : `http://${plain}`;
  return /^[\d.]+$|:/.test(plain) ? (hostOf(url) ?? plain) : plain;
}

/** Lower case, no final dot, and `*` for Route 53's `\052`. Source: Route 53 guide, "DNS domain name format". */
export const plainName = (name: string): string =>
  name
    .replace(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)))
    .toLowerCase()
    .replace(/\.$/, "");

/** An etcd endpoint as `host:port`. */
export const plainEndpoint = (endpoint: string): string =>
  endpoint.replace(/^https?:\/\//, "").replace(/\/$/, "");
