/**
 * An AWS request as the rules see it, whatever its protocol: the service, the operation, and its parameters as one tree.
 *
 * - EC2, Auto Scaling, Elastic Load Balancing, IAM, STS: query protocol, `Tag.1.Key=…` or `Tags.member.1.Key=…`
 *   (smithy.io, "AWS query protocol" and "AWS EC2 query protocol").
 * - Route 53: REST with XML bodies.
 * - CloudWatch: JSON 1.0, the operation in `X-Amz-Target`.
 */
import { XMLParser } from "fast-xml-parser";

export type Param = string | readonly Param[] | Params;
export interface Params {
  readonly [name: string]: Param;
}

export interface AwsRequest {
  /** As in the credential scope: `ec2`, `autoscaling`, `elasticloadbalancing`, `iam`, `route53`, `monitoring`, `sts`. */
  readonly service: string;
  readonly region: string;
  /** `CreateVpc`; of an unknown path of Route 53, method and path. */
  readonly operation: string;
  readonly params: Params;
  readonly protocol: Protocol;
}

export type Protocol = "ec2" | "query" | "rest-xml" | "json";

export interface RawRequest {
  readonly method: string;
  /** Path and query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Buffer;
}

const xml = new XMLParser({
  parseTagValue: false,
  ignoreAttributes: true,
  removeNSPrefix: true,
  isArray: (name) => name === "Change" || name === "ResourceRecord",
});

/** Undefined when it carries no AWS signature of version 4, which is where service and region are named. */
export function parseRequest(raw: RawRequest): AwsRequest | undefined {
  const scope = /Credential=[^/]+\/\d{8}\/([^/]+)\/([^/]+)\/aws4_request/u.exec(
    header(raw, "authorization") ?? "",
  );
  const [, region, service] = scope ?? [];
  if (region === undefined || service === undefined) return undefined;
  const base = { service, region };
  if (service === "route53") return { ...base, protocol: "rest-xml", ...restRequest(raw) };
  const target = header(raw, "x-amz-target");
  if (target !== undefined) {
    const operation = target.slice(target.lastIndexOf(".") + 1);
    return { ...base, protocol: "json", operation, params: jsonParams(raw.body) };
  }
  const form = new URLSearchParams(raw.body.toString("utf8"));
  const query = raw.path.indexOf("?");
  if (query >= 0)
    for (const [name, value] of new URLSearchParams(raw.path.slice(query))) form.set(name, value);
  return {
    ...base,
    protocol: service === "ec2" ? "ec2" : "query",
    operation: form.get("Action") ?? "",
    params: treeOf(form),
  };
}

/** `ec2:CreateVpc`. Classic Load Balancers share their service and some operations with the newer API, and get `classic:`. */
export function keyOf({ service, operation, params }: AwsRequest): string {
  const classic = service === "elasticloadbalancing" && params["Version"] === "2012-06-01";
  return `${classic ? "classic" : service}:${operation}`;
}

/** Whether it changes nothing. */
export function isRead(request: AwsRequest): boolean {
  return /^(?:Describe|Get|List|Lookup|Search|Simulate|Test|GET )/u.test(request.operation);
}

export function header(raw: RawRequest, name: string): string | undefined {
  const value = raw.headers[name];
  return Array.isArray(value) ? value[0] : value;
}

function jsonParams(body: Buffer): Params {
  try {
    const value: unknown = JSON.parse(body.toString("utf8"));
    return asParams(value);
  } catch {
    return {};
  }
}

/** Numbers and booleans become text, as in the other protocols. */
function asParam(value: unknown): Param {
  if (Array.isArray(value)) return value.map(asParam);
  if (typeof value === "object" && value !== null) return asParams(value);
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean"
    ? String(value)
    : "";
}

function asParams(value: unknown): Params {
  if (typeof value !== "object" || value === null) return {};
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, asParam(inner)]));
}

const VERSION = "/2013-04-01/";

function restRequest(raw: RawRequest): { operation: string; params: Params } {
  const [path = ""] = raw.path.split("?");
  const parts = path.startsWith(VERSION) ? path.slice(VERSION.length).replace(/\/$/u, "").split("/") : [];
  const [kind, id, part] = parts;
  const document = asParams(raw.body.length > 0 ? xml.parse(raw.body.toString("utf8")) : {});
  const [inner] = Object.entries(document)
    .filter(([name]) => !name.startsWith("?"))
    .map(([, value]) => value);
  const params: Params = {
    ...(typeof inner === "object" && !Array.isArray(inner) ? (inner as Params) : {}),
    ...(id === undefined ? {} : { Id: decodeURIComponent(id) }),
  };
  const known: Readonly<Record<string, string>> = {
    "POST hostedzone": "CreateHostedZone",
    "DELETE hostedzone/*": "DeleteHostedZone",
    "POST hostedzone/*": "UpdateHostedZoneComment",
    "POST hostedzone/*/rrset": "ChangeResourceRecordSets",
    "GET hostedzone/*/rrset": "ListResourceRecordSets",
    "GET hostedzone/*": "GetHostedZone",
    "GET change/*": "GetChange",
    "GET hostedzone": "ListHostedZones",
    "GET hostedzonesbyvpc": "ListHostedZonesByVPC",
    "POST tags/*/*": "ChangeTagsForResource",
  };
  const shape = [
    kind,
    id === undefined ? undefined : "*",
    kind === "tags" && part !== undefined ? "*" : part,
  ];
  const key = `${raw.method} ${shape.filter((one) => one !== undefined).join("/")}`;
  return { operation: known[key] ?? `${raw.method} ${path}`, params };
}

/** `A.1.B=x` as `{ A: [{ B: "x" }] }`; the query protocol's `member` and `entry` between name and number are left out. */
export function treeOf(form: Iterable<readonly [string, string]>): Params {
  const root: Branch = new Map();
  for (const [name, value] of form) {
    const path = name.split(".").filter((part) => part !== "member" && part !== "entry");
    let at = root;
    for (const part of path.slice(0, -1)) {
      const next = at.get(part);
      if (next instanceof Map) {
        at = next;
      } else {
        const made: Branch = new Map();
        at.set(part, made);
        at = made;
      }
    }
    at.set(path.at(-1) ?? "", value);
  }
  return Object.fromEntries([...root].map(([name, inner]) => [name, grown(inner)]));
}

type Branch = Map<string, string | Branch>;

function grown(value: string | Branch): Param {
  if (typeof value === "string") return value;
  const entries = [...value];
  if (entries.every(([name]) => /^\d+$/u.test(name))) {
    return entries.sort(([a], [b]) => Number(a) - Number(b)).map(([, inner]) => grown(inner));
  }
  return Object.fromEntries(entries.map(([name, inner]) => [name, grown(inner)]));
}

/** The value at a path; undefined when there is none, or something else than text. */
export function text(params: Param | undefined, ...path: readonly string[]): string | undefined {
  const value = at(params, path);
  return typeof value === "string" ? value : undefined;
}

export function number(params: Param | undefined, ...path: readonly string[]): number | undefined {
  const value = text(params, ...path);
  return value === undefined || value.trim() === "" || Number.isNaN(Number(value))
    ? undefined
    : Number(value);
}

/** The texts of a list; a single text is a list of one. */
export function texts(params: Param | undefined, ...path: readonly string[]): string[] {
  const value = at(params, path);
  if (typeof value === "string") return value === "" ? [] : [value];
  return Array.isArray(value) ? (value as readonly Param[]).filter((one) => typeof one === "string") : [];
}

/** The structures of a list. */
export function items(params: Param | undefined, ...path: readonly string[]): Params[] {
  const value = at(params, path);
  const list = Array.isArray(value) ? (value as readonly Param[]) : value === undefined ? [] : [value];
  return list.filter((one): one is Params => typeof one === "object" && !Array.isArray(one));
}

function at(params: Param | undefined, path: readonly string[]): Param | undefined {
  let value: Param | undefined = params;
  for (const part of path) {
    if (typeof value !== "object" || Array.isArray(value)) return undefined;
    value = (value as Params)[part];
  }
  return value;
}
