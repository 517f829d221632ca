/** The zone of a rehearsal of plan `server`: in the lab's Route 53, with records as they were before the plan. */
import {
  ChangeResourceRecordSetsCommand,
  CreateHostedZoneCommand,
  type ResourceRecordSet,
} from "@aws-sdk/client-route-53";
import { motoClients } from "../cloud/endpoint/clients.ts";
import type { Cloud } from "../cloud/index.ts";
import { Resolver } from "../dataplane/dns/resolver.ts";
import { DnsServer } from "../dataplane/dns/server.ts";
import { answerAll, answerOne, type ZoneSource } from "../dataplane/dns/zone.ts";
import { machinesOf, NAMES, TTL_SECONDS } from "./server-config.ts";
import type { Octets } from "./octets.ts";

export interface Names {
  readonly zoneId: string;
  /** `host:port` of a name server and of a caching resolver. */
  readonly resolvers: readonly string[];
  /** Returns the resolver's answer. */
  addressOf(name: string): string | undefined;
  stop(): Promise<void>;
}

export async function startNames(cloud: Cloud, octets: Octets): Promise<Names> {
  const zoneId = await createZone(cloud, octets);
  const source: ZoneSource = {
    zones: () => cloud.view.zones(),
    records: () => cloud.view.records(),
    balancer: () => undefined,
    balancerTtl: 1,
  };
  const resolver = new Resolver((name, type) => answerOne(source, name, type));
  const authoritative = await DnsServer.start({
    what: "the lab's name server",
    authoritative: true,
    answer: (name, type) => answerAll(source, name, type),
  });
  const caching = await DnsServer.start({
    what: "the lab's resolver",
    authoritative: false,
    answer: (name, type) => resolver.resolve(name, type),
  });
  return {
    zoneId,
    resolvers: [authoritative.address, caching.address],
    addressOf: (name) => {
      const found = resolver.resolve(name, "A").answers.find((one) => one.type === "A");
      return found === undefined ? undefined : String((found as { readonly data: unknown }).data);
    },
    stop: async () => {
      await Promise.all([authoritative.stop(), caching.stop()]);
    },
  };
}

async function createZone(cloud: Cloud, octets: Octets): Promise<string> {
  const clients = motoClients(cloud.endpoint, cloud.region);
  const { controlPlane, worker } = machinesOf(octets);
  try {
    const made = await clients.route53.send(
      new CreateHostedZoneCommand({ Name: `${NAMES.zone}.`, CallerReference: "rehearsal" }),
    );
    const id = (made.HostedZone?.Id ?? "").replace("/hostedzone/", "");
    const record = (name: string, address: string): ResourceRecordSet => ({
      Name: name,
      Type: "A",
      TTL: TTL_SECONDS,
      ResourceRecords: [{ Value: address }],
    });
    const records = [
      record(NAMES.api, controlPlane.address),
      ...NAMES.sites.map((site) => record(site, worker.address)),
    ];
    await clients.route53.send(
      new ChangeResourceRecordSetsCommand({
        HostedZoneId: id,
        ChangeBatch: { Changes: records.map((one) => ({ Action: "UPSERT", ResourceRecordSet: one })) },
      }),
    );
    return id;
  } finally {
    clients.close();
  }
}
