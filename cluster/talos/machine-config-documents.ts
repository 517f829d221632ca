/**
 * The documents of a Talos machine config, with the fields that plan `server` reads.
 * Source: siderolabs/talos v1.13.9 and v1.14.0-rc.1, pkg/machinery/config/types.
 */
import { z } from "zod";
import { GoBoolean, readTalosYaml } from "./yaml.ts";

/** Go does not distinguish an empty string from a missing one. */
const Text = z
  .string()
  .nullish()
  .transform((text) => (text === "" || text === null ? undefined : text));
const Flag = GoBoolean.nullish();
const list = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
const section = <Shape extends z.ZodRawShape>(shape: Shape) => z.object(shape).nullish();
const Texts = list(z.string());
const Labels = z
  .record(
    z.string(),
    Text.transform((value) => value ?? ""),
  )
  .nullish();
const Args = z.record(z.string(), z.union([Text, Texts])).nullish();
const KUBELET = { registerWithFQDN: Flag, nodeIP: section({ validSubnets: Texts }) };

const Volume = z.object({
  name: z.string(),
  encryption: section({
    keys: list(
      z.object({
        slot: z.coerce.number().default(0),
        lockToState: Flag,
        static: section({}),
        nodeID: section({}),
        kms: section({}),
        tpm: section({}),
      }),
    ),
  }),
});
const Link = z.object({ addresses: list(z.object({ address: z.string() })) });

const SCHEMAS = {
  v1alpha1: z.object({
    machine: z.object({
      type: Text,
      ca: section({ crt: Text }),
      install: section({ image: Text }),
      network: section({
        hostname: Text,
        interfaces: list(z.object({ addresses: Texts, vlans: list(z.object({ addresses: Texts })) })),
      }),
      kubelet: section(KUBELET),
      nodeLabels: Labels,
      features: section({ stableHostname: Flag, kubePrism: section({ enabled: Flag }) }),
    }),
    cluster: section({
      id: Text,
      allowSchedulingOnControlPlanes: Flag,
      allowSchedulingOnMasters: Flag,
      controlPlane: section({ endpoint: Text }),
      apiServer: section({ extraArgs: Args }),
      etcd: section({ subnet: Text, advertisedSubnets: Texts, listenSubnets: Texts, extraArgs: Args }),
    }),
  }),
  HostnameConfig: z.object({ hostname: Text, auto: Text }),
  UserVolumeConfig: Volume,
  RawVolumeConfig: Volume,
  LinkConfig: Link,
  BondConfig: Link,
  BridgeConfig: Link,
  VLANConfig: Link,
  // Talos 1.14 added the following kinds.
  DiscoveryIdentityConfig: z.object({ clusterID: Text }),
  KubeClusterConfig: z.object({ endpoint: Text }),
  KubeNodeConfig: z.object({ ...KUBELET, labels: Labels, taints: Labels }),
  UnattendedInstallConfig: z.object({ installer: section({ image: Text }) }),
};
type Kind = keyof typeof SCHEMAS;
export type DocumentOf<K extends Kind> = z.output<(typeof SCHEMAS)[K]>;

/** The main document is the one without a kind. */
const Head = z.looseObject({ kind: z.string().default("v1alpha1"), name: Text });

/** Errors name a path and never a value, because the documents hold every key of the cluster. */
export class ConfigDocuments {
  readonly all: readonly z.output<typeof Head>[];
  readonly main: DocumentOf<"v1alpha1">;

  constructor(text: string) {
    this.all = readTalosYaml(text).map((value, index) => parsed(Head, value, `document ${index + 1}`));
    const [main] = this.of("v1alpha1");
    if (main === undefined) throw new Error("is not a machine config: it has no v1alpha1 document");
    this.main = main;
  }

  of<K extends Kind>(kind: K): DocumentOf<K>[] {
    return this.all
      .filter((document) => document.kind === kind)
      .map((document) => parsed(SCHEMAS[kind], document, `document ${kind}`)) as DocumentOf<K>[];
  }
}

function parsed<Schema extends z.ZodType>(schema: Schema, value: unknown, name: string): z.output<Schema> {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const paths = result.error.issues.map(({ path }) => path.join(".") || "its top level");
  throw new Error(
    `is not a machine config: ${name} has a missing or wrongly typed value at ${paths.join(", ")}`,
  );
}
