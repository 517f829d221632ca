/**
 * Scalars shared by the schemas of all plans. Each carries its rule and its repair as metadata, so that every
 * config finding can include both (see problems.ts).
 */
import { z } from "zod";

export interface RuleMeta {
  readonly rule: string;
  readonly repair: string;
}

/** Attaches rule and repair to a schema. */
export function ruled<T extends z.ZodType>(schema: T, rule: string, repair: string): T {
  return schema.meta({ rule, repair } satisfies RuleMeta);
}

/** RFC 1123 label: namespaces, and the names of most objects. */
export const DnsLabel = ruled(
  z
    .string()
    .max(63)
    .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/),
  "an RFC 1123 label: at most 63 of a-z, 0-9 and '-', with a letter or digit at both ends",
  "write the object's name exactly as `kubectl get` shows it",
);

/** RFC 1123 subdomain: names of nodes. */
export const NodeName = ruled(
  z
    .string()
    .max(253)
    .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/),
  "an RFC 1123 subdomain, like every node name: at most 253 of a-z, 0-9, '-' and '.'",
  "write the node's name exactly as `kubectl get nodes` shows it",
);

/** A version that kubeadm can upgrade to: a release or pre-release without a vendor suffix. */
export const KubeadmVersion = ruled(
  z.string().regex(/^v?\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?$/),
  'a full Kubernetes version that kubeadm accepts, in quotes, such as "v1.35.4"',
  "write major, minor and patch, in quotes, without a vendor suffix; YAML reads an unquoted 1.30 as the number 1.3",
);

export const Seconds = ruled(
  z.number().positive().max(86_400),
  "seconds: above 0, at most 86400",
  "give a number of seconds in that range",
);

export const FilePath = ruled(
  // A value with a newline is a file's content, pasted instead of its path.
  z.string().regex(/^[^\n\0]{1,4096}$/),
  "a path, absolute or relative to the project's folder ('~/' is the home folder)",
  "give the path of a file",
);

const PLACEHOLDERS = ["node", "version", "package"] as const;

/** A misspelt `{placeholder}` would reach the machine unchanged. */
const placeholdersKnown = (part: string): boolean =>
  [...part.matchAll(/\{(\w+)\}/g)].every(([, name]) => PLACEHOLDERS.some((one) => one === name));

export const Argv = ruled(
  z
    .array(
      ruled(
        z.string().min(1).refine(placeholdersKnown, {
          error:
            "placeholders are {node}, {version} and {package}; any other would reach the machine unchanged",
        }),
        `an argument of a command; placeholders are ${PLACEHOLDERS.map((name) => `{${name}}`).join(", ")}`,
        "remove it, give it a value, or correct the placeholder",
      ),
    )
    .min(1),
  "a list of arguments, run without a shell",
  'write each argument as a separate element: ["ssh", "{node}", "sudo"]',
);

/**
 * A service's URL. It must not contain credentials, because previews and evidence show settings, and `fetch` rejects
 * such a URL anyway (Fetch standard, "Request" constructor).
 */
export const webUrl = (service: string, repair: string): z.ZodURL =>
  ruled(
    z.url({ protocol: /^https?$/ }).regex(/^\w+:\/\/[^/?#@]*([/?#]|$)/),
    `the URL of ${service}, without user and password`,
    repair,
  );

/** `host:port` addresses with scheme, as etcdctl takes them. */
export const EtcdEndpoint = ruled(
  z
    .string()
    .regex(/^https?:\/\/[^\s/@]+:\d{1,5}$/)
    .refine((url) => Number(url.slice(url.lastIndexOf(":") + 1)) <= 65_535, {
      error: "there is no such port",
    }),
  "an etcd client URL with scheme and port",
  "write it as https://HOST:2379",
);

/** `namespace/name` of a pod, or `namespace/Kind/name` of the owner of pods. */
export const PodRef = ruled(
  z.string().regex(/^[a-z0-9-]+\/([A-Z][A-Za-z0-9]{0,62}\/)?[a-z0-9.-]+$/),
  "a pod as namespace/name, or the owner of pods as namespace/Kind/name",
  "acknowledge one pod or one owner at a time, e.g. shop/debug-shell or shop/Deployment/cart; there is no global force option",
);

/** An IPv4 CIDR, written with its first address. */
export const Cidr = ruled(
  z.cidrv4().refine((text) => isNetworkAddress(text), {
    error: "a CIDR must start at its network address, with no host bits set",
  }),
  "an IPv4 CIDR, such as 10.1.0.0/16",
  "write the network address and the prefix length",
);

function isNetworkAddress(text: string): boolean {
  const [address = "", prefix = ""] = text.split("/");
  const value = address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
  return value % 2 ** (32 - Number(prefix)) === 0;
}

export const LabelKey = ruled(
  z
    .string()
    .regex(/^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/),
  "a label key: [prefix/]name, the name at most 63 letters, digits, '-', '_' or '.'",
  "write it as `kubectl get nodes --show-labels` shows it",
);

export const LabelValue = ruled(
  z.string().regex(/^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/),
  "a label value: at most 63 letters, digits, '-', '_' or '.', with a letter or digit at both ends",
  "write it as `kubectl get nodes --show-labels` shows it",
);

/** A date in UTC. The engine passes an unquoted YAML date as `2026-12-31 00:00:00 +0000 UTC` (Go, Time.String). */
export const Day = ruled(
  z
    .string()
    .regex(/^\d{4}-\d{2}-\d{2}( 00:00:00 \+0000 UTC)?$/)
    .refine((text) => isDay(text.slice(0, 10)), { error: "there is no such day" })
    .transform((text) => text.slice(0, 10)),
  "a date, such as 2026-12-31",
  "write year, month and day with hyphens",
);

function isDay(text: string): boolean {
  const time = Date.parse(`${text}T00:00:00Z`);
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(text);
}
