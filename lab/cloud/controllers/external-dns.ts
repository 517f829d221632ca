/**
 * external-dns with the source `service`, the policy `upsert-only` and the TXT registry (its documentation, "The TXT
 * registry"). It writes both owner records, as versions before 0.18 do.
 */
import { ChangeResourceRecordSetsCommand, type ResourceRecordSet } from "@aws-sdk/client-route-53";
import { text, type Json } from "../../cluster/api.ts";
import type { MotoClients } from "../endpoint/clients.ts";
import { recordName } from "../endpoint/names.ts";
import type { CloudView } from "../view.ts";
import { hostedZoneOf } from "./alias-target.ts";
import { Loop, type Controller, type ControllerOptions } from "./loop.ts";

export interface ExternalDnsOptions extends ControllerOptions {
  /** It works while a pod with this namespace and label selector is running. */
  readonly namespace: string;
  readonly selector: string;
  readonly ownerId: string;
}

interface Name {
  readonly name: string;
  readonly target: string | undefined;
  readonly resource: string;
}

/** The default of `--interval`; divided by the cloud's factor. */
const INTERVAL_MS = 60_000;

function namesOf(service: Json): Name[] {
  const annotation = (key: string) =>
    text(service, "metadata", "annotations", `external-dns.alpha.kubernetes.io/${key}`);
  const target = annotation("target") ?? text(service, "status", "loadBalancer", "ingress", 0, "hostname");
  const resource = [
    "service",
    text(service, "metadata", "namespace"),
    text(service, "metadata", "name"),
  ].join("/");
  return (annotation("hostname")?.split(",") ?? []).map((name) => ({
    name: recordName(name.trim()),
    target,
    resource,
  }));
}

async function publish(
  aws: MotoClients,
  view: CloudView,
  ownerId: string,
  { name, target, resource }: Name,
): Promise<void> {
  const balancer = view.loadBalancers().find(({ dnsName }) => dnsName === target);
  const [zone] = view
    .zones()
    .filter((one) => one.foreign !== true && `.${name}`.endsWith(`.${one.name}`))
    .sort((a, b) => b.name.length - a.name.length);
  if (balancer === undefined || zone === undefined) return;
  const records = view.records().filter(({ zoneId }) => zoneId === zone.id);
  // At the apex, the name with the prefix would be outside the zone.
  const markers = name === zone.name ? [name] : [name, `cname-${name}`];
  const owner = `"heritage=external-dns,external-dns/owner=${ownerId},`;
  const owned = records.some(
    (one) => markers.includes(one.name) && one.values.some((value) => value.startsWith(owner)),
  );
  const present = records.find((one) => one.name === name && ["A", "CNAME"].includes(one.type));
  if (present !== undefined && (!owned || present.alias === target)) return;
  const AliasTarget = {
    DNSName: `${balancer.dnsName}.`,
    HostedZoneId: await hostedZoneOf(aws, balancer),
    EvaluateTargetHealth: true,
  };
  const ResourceRecords = [{ Value: `${owner}external-dns/resource=${resource}"` }];
  const sets: ResourceRecordSet[] = [
    { Name: `${name}.`, Type: "A", AliasTarget },
    ...markers.map((marker) => ({ Name: `${marker}.`, Type: "TXT" as const, TTL: 300, ResourceRecords })),
  ];
  const Changes = sets.map((set) => ({ Action: "UPSERT" as const, ResourceRecordSet: set }));
  await aws.route53.send(
    new ChangeResourceRecordSetsCommand({ HostedZoneId: zone.id, ChangeBatch: { Changes } }),
  );
}

export async function startExternalDns(options: ExternalDnsOptions): Promise<Controller> {
  const { view } = options.cloud;
  const loop = await Loop.open(options);
  const services = await loop.watch("/api/v1/services", namesOf);
  const running = await loop.watch(
    `/api/v1/namespaces/${options.namespace}/pods`,
    (pod) =>
      text(pod, "status", "phase") === "Running" && text(pod, "metadata", "deletionTimestamp") === undefined,
    { labelSelector: options.selector },
  );
  const off = view.onChange((what) => {
    if (what === "records") loop.wake();
  });
  loop.run(INTERVAL_MS / view.factor, async () => {
    if (![...running.values()].includes(true)) return;
    for (const one of [...services.values()].flat())
      await loop.attempt(`external-dns, ${one.name}`, () => publish(loop.aws, view, options.ownerId, one));
  });
  return {
    errors: () => loop.errors(),
    stop: () => {
      off();
      return loop.stop();
    },
  };
}
