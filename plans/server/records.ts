/** Declares the DNS records if their zone is in Route 53. They point to the old machines at first, and later to the new one. */
import type * as pulumi from "@pulumi/pulumi";
import { Provider } from "../../components/aws.ts";
import { DnsRecords } from "../../components/dns-records.ts";
import { keepExisting } from "../../components/keep-existing.ts";
import type { Declaration } from "../plan.ts";
import { reached } from "./order.ts";
import type { Settings } from "./settings.ts";

export function declareRecords(
  settings: Settings,
  { stage, after }: Declaration,
): readonly pulumi.Resource[] {
  const { config, controlPlane } = settings;
  const { zoneId, region, endpoint, ttlSeconds } = config.dns;
  if (zoneId === undefined || !reached(stage.name, "provider")) return [];
  const provider = new Provider("aws", {
    region: region as NonNullable<ConstructorParameters<typeof Provider>[1]>["region"],
    ...(endpoint === undefined
      ? {}
      : { endpoints: [{ route53: endpoint, sts: endpoint }], skipMetadataApiCheck: true }),
  });
  const records = (name: string, names: readonly string[], target: string): readonly pulumi.Resource[] =>
    new DnsRecords(
      name,
      { zoneId, names, ttlSeconds, type: "A", target, protect: false },
      {
        providers: { aws: provider },
        dependsOn: [...after],
        transformations: [importRecords(zoneId), keepExisting],
      },
    ).resources;
  return [
    ...records(
      "api",
      [config.endpoint.name],
      (reached(stage.name, "address") ? settings.new : controlPlane).address,
    ),
    ...(config.sites.length === 0
      ? []
      : records(
          "sites",
          config.sites,
          (reached(stage.name, "sites-dns") ? settings.new : settings.oldSiteMachine).address,
        )),
  ];
}

/**
 * The records already exist. The first `up` that declares them imports them, and they are retained when the program stops
 * declaring them. The import id is zone, name and type (pulumi-aws, route53.Record: import).
 */
const importRecords =
  (zoneId: string): pulumi.ResourceTransformation =>
  ({ type, props, opts }) => {
    if (type !== "aws:route53/record:Record") return undefined;
    const name = (props as { readonly name: string }).name;
    return { props, opts: { ...opts, import: `${zoneId}_${name}_A`, retainOnDelete: true } };
  };
