/** Rules that join several settings of plan `server`. Each finding names the setting by its path in the stack's config. */
import { eachSound } from "../support/each-sound.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import { atLeast } from "../versions/versions.ts";

interface Machine {
  readonly node: string;
  readonly address: string;
}

/** The part of the settings that is judged. */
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

/** First release whose `extraArgs` take a list: before it an API server gets one issuer (Talos Linux, machinery, v1alpha1 `Args`). */
const LISTS = "1.13.0";

export const takesIssuerLists = (release: string): boolean => atLeast(release, LISTS);

const issuers: ServerRule = ({ talos, endpoint }) =>
  endpoint.issuers === "restart" || takesIssuerLists(talos.version)
    ? []
    : [
        refuse(
          "ISSUER-LIST",
          `${ROOT}.endpoint.issuers`,
          `overlap needs a list of issuers, and Talos ${talos.version} takes a single one`,
          `cluster.apiServer.extraArgs takes lists from Talos ${LISTS} on`,
          "upgrade Talos first; or set it to restart: tokens are refused until all pods with one are restarted, which the stage does",
        ),
      ];

/** The first release with `sha256sum.txt.bundle` (siderolabs/talos, .github/workflows/ci.yaml at each tag). */
const BUNDLES = "1.11.4";

const signature: ServerRule = ({ talos, image }) =>
  atLeast(talos.version, BUNDLES) || image.key !== undefined || image.identity !== undefined
    ? []
    : [
        warn(
          "IMAGE-NO-BUNDLE",
          `${ROOT}.image.bundle`,
          `Talos ${talos.version} was released without a cosign bundle, which stage 'image' needs`,
          `Talos publishes sha256sum.txt.bundle from ${BUNDLES} on`,
          "upgrade Talos first; or check the list yourself, sign it with cosign sign-blob --key, and set server.image.key",
        ),
      ];

const machines: ServerRule = ({ machines: { controlPlane, workers, new: fresh } }) => {
  const all = [
    { path: "machines.controlPlane", machine: controlPlane },
    ...workers.map((machine, index) => ({ path: `machines.workers[${index}]`, machine })),
    { path: "machines.new", machine: fresh },
  ];
  return (["node", "address"] as const).flatMap((part) =>
    eachSound(all, ({ path, machine }, index) => {
      const first = all.find((one) => one.machine[part] === machine[part]);
      return first === undefined || first === all[index]
        ? []
        : [
            refuse(
              "MACHINE-TWICE",
              `${ROOT}.${path}.${part}`,
              `'${machine[part]}' is ${first.path}'s already`,
              "each machine has a name and an address of its own: a new member of etcd with an old one's name would push that out",
              "give the machine's own",
            ),
          ];
    }),
  );
};

/** Of two resources with one name the engine takes neither; and a site that shares the API's name would move with it. */
const names: ServerRule = ({ endpoint, sites }) =>
  sites.flatMap((site, index) =>
    site === endpoint.name || sites.indexOf(site) < index
      ? [
          refuse(
            "SETTING-TWICE",
            `${ROOT}.sites[${index}]`,
            site === endpoint.name ? `'${site}' is the endpoint's name` : `'${site}' is there twice`,
            "one record for each name, and the endpoint's own moves at another stage",
            "take it out, or give the site another name",
          ),
        ]
      : [],
  );

const volumes: ServerRule = ({ volumes: all }) =>
  all.flatMap(({ claim, application }, index) => {
    const found: Finding[] = [];
    if (all.findIndex((one) => one.claim === claim) < index)
      found.push(
        refuse(
          "SETTING-TWICE",
          `${ROOT}.volumes[${index}].claim`,
          `'${claim}' is there twice`,
          "a volume is copied once",
          "take one out; an application with several volumes is named beside each",
        ),
      );
    const [namespace] = claim.split("/");
    if (application.split("/")[0] !== namespace)
      found.push(
        refuse(
          "VOLUME-NAMESPACE",
          `${ROOT}.volumes[${index}].application`,
          `'${application}' is in another namespace than '${claim}'`,
          "pods use claims of their own namespace only",
          "name the workload that uses the claim",
        ),
      );
    return found;
  });

export const SERVER_RULES: readonly ServerRule[] = [issuers, signature, machines, names, volumes];

export const serverConfigFindings = (settings: ServerSettings): Finding[] =>
  SERVER_RULES.flatMap((rule) => rule(settings));
