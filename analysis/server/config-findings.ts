/** Rules that span several settings of plan `server`. Each finding's subject is a config path. */
import { flatMapValid } from "../support/valid-settings.ts";
import { SETTING_TWICE } from "../support/setting-twice.ts";
import { defineRule, type Finding } from "../finding.ts";
import { atLeast } from "../versions/versions.ts";

interface Machine {
  readonly node: string;
  readonly address: string;
}

/** The settings that these rules read. */
export interface ServerSettings {
  readonly talos: { readonly version: string };
  readonly machines: {
    readonly controlPlane: Machine;
    readonly workers: readonly Machine[];
    readonly new: Machine;
  };
  readonly endpoint: { readonly name: string; readonly issuers: "overlap" | "restart" };
  readonly image: { readonly key?: string | undefined; readonly identity?: string | undefined };
  readonly sites: readonly string[];
  readonly volumes: readonly { readonly claim: string; readonly application: string }[];
}

export type ServerRule = (settings: ServerSettings) => readonly Finding[];

const ROOT = "cluster-migration:server";

/** The first release whose `extraArgs` accept a list, and so several issuers (Talos Linux, machinery, v1alpha1 `Args`). */
const LISTS = "1.13.0";

export const takesIssuerLists = (release: string): boolean => atLeast(release, LISTS);

const ISSUER_LIST = defineRule({
  code: "ISSUER-LIST",
  severity: "refuse",
  rule: `cluster.apiServer.extraArgs accepts lists only in Talos ${LISTS} and later`,
  repair:
    "upgrade Talos first, or set server.endpoint.issuers to restart. Tokens are then rejected until the stage has restarted every pod that has one",
});

const issuers: ServerRule = ({ talos, endpoint }) =>
  endpoint.issuers === "restart" || takesIssuerLists(talos.version)
    ? []
    : [
        ISSUER_LIST(
          `${ROOT}.endpoint.issuers`,
          `overlap needs a list of issuers, but Talos ${talos.version} accepts only one`,
        ),
      ];

/** The first release with `sha256sum.txt.bundle` (siderolabs/talos, .github/workflows/ci.yaml at each tag). */
const BUNDLES = "1.11.4";

const IMAGE_NO_BUNDLE = defineRule({
  code: "IMAGE-NO-BUNDLE",
  severity: "warn",
  rule: `Talos publishes sha256sum.txt.bundle only for ${BUNDLES} and later`,
  repair:
    "upgrade Talos first; or verify the checksum list yourself, sign it with cosign sign-blob --key, and set server.image.key",
});

const signature: ServerRule = ({ talos, image }) =>
  atLeast(talos.version, BUNDLES) || image.key !== undefined || image.identity !== undefined
    ? []
    : [
        IMAGE_NO_BUNDLE(
          `${ROOT}.image.bundle`,
          `Talos ${talos.version} was released without a cosign bundle, which stage 'image' needs`,
        ),
      ];

const MACHINE_TWICE = defineRule({
  code: "MACHINE-TWICE",
  severity: "refuse",
  rule: "each machine needs a unique name and address: a new etcd member would displace an old one of the same name",
  repair: "give each machine its own name and address",
});

const machines: ServerRule = ({ machines: { controlPlane, workers, new: fresh } }) => {
  const all = [
    { path: "machines.controlPlane", machine: controlPlane },
    ...workers.map((machine, index) => ({ path: `machines.workers[${index}]`, machine })),
    { path: "machines.new", machine: fresh },
  ];
  return (["node", "address"] as const).flatMap((part) =>
    flatMapValid(all, ({ path, machine }, index) => {
      const first = all.find((one) => one.machine[part] === machine[part]);
      return first === undefined || first === all[index]
        ? []
        : [MACHINE_TWICE(`${ROOT}.${path}.${part}`, `'${machine[part]}' is already used by ${first.path}`)];
    }),
  );
};

/** Pulumi rejects two resources with the same name, and a site that shares the endpoint's name would move with it. */
const names: ServerRule = ({ endpoint, sites }) =>
  sites.flatMap((site, index) =>
    site === endpoint.name || sites.indexOf(site) < index
      ? [
          SETTING_TWICE(
            `${ROOT}.sites[${index}]`,
            site === endpoint.name
              ? `'${site}' is the endpoint's name, whose record moves at another stage`
              : `'${site}' is listed twice`,
            { repair: "remove the entry, or give the site another name" },
          ),
        ]
      : [],
  );

const VOLUME_NAMESPACE = defineRule({
  code: "VOLUME-NAMESPACE",
  severity: "refuse",
  rule: "a pod can use only claims in its own namespace",
  repair: "name the workload that uses the claim",
});

const volumes: ServerRule = ({ volumes: all }) =>
  all.flatMap(({ claim, application }, index) => {
    const found: Finding[] = [];
    if (all.findIndex((one) => one.claim === claim) < index)
      found.push(
        SETTING_TWICE(`${ROOT}.volumes[${index}].claim`, `'${claim}' is listed twice`, {
          repair: "remove one entry. An application with several volumes needs one entry per claim",
        }),
      );
    const [namespace] = claim.split("/");
    if (application.split("/")[0] !== namespace)
      found.push(
        VOLUME_NAMESPACE(
          `${ROOT}.volumes[${index}].application`,
          `'${application}' is not in the namespace of '${claim}'`,
        ),
      );
    return found;
  });

export const SERVER_RULES: readonly ServerRule[] = [issuers, signature, machines, names, volumes];

export const serverConfigFindings = (settings: ServerSettings): Finding[] =>
  SERVER_RULES.flatMap((rule) => rule(settings));
