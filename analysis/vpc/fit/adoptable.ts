/** Adopt mode imports one shape of ingress and groups. These findings report the other shapes. */
import { z } from "zod";
import type { ExistingBalancer } from "../../adoption/balancer.ts";
import type { AwsFacts } from "../../aws.ts";
import { defineRule, type Finding } from "../../finding.ts";
import { podKey, type ServiceFacts } from "../../inventory.ts";
import { recordsOf, recordText } from "../dns-target.ts";
import { leave, LeftBehind, USE_COPY_MODE } from "./ways-out.ts";

const ADOPT_PORT = defineRule({
  code: "ADOPT-PORT",
  severity: "refuse",
  rule: "in adopt mode the new load balancer has one listener, so every other port closes at stage 'dns'",
  repair: `${USE_COPY_MODE}, or list the port in vpc.leaveBehind`,
});

const ADOPT_SHAPE = defineRule({
  code: "ADOPT-SHAPE",
  severity: "refuse",
  rule: "adopt mode needs a load balancer that no controller manages, externalTrafficPolicy Local, simple CNAME records, and one zone for each Auto Scaling group",
  repair: USE_COPY_MODE,
});

export const Adopted = z.strictObject({
  namespace: z.string(),
  service: z.string(),
  nodePort: z.number(),
  /** A port that the user has added to this load balancer is not lost. */
  newBalancer: z.string(),
  leaveBehind: LeftBehind,
  /** If this is absent, only the ports are checked. */
  imports: z
    .strictObject({ zoneId: z.string(), names: z.array(z.string()), groups: z.array(z.string()) })
    .optional(),
});
type Adopted = z.output<typeof Adopted>;

const portRepair = (list: "services" | "balancers", port: string): string =>
  `${USE_COPY_MODE}; or, if the port may close, ${leave(list, port)}`;

export function lostPortFindings(
  service: ServiceFacts,
  aws: AwsFacts,
  { nodePort, newBalancer, leaveBehind }: Adopted,
): Finding[] {
  // A single port that differs from the config is reported by `service-present`.
  if (service.ports.length < 2) return [];
  const arns = aws.loadBalancers.find(({ name }) => name === newBalancer)?.targetGroupArns ?? [];
  const added = aws.targetGroups.filter(({ arn }) => arns.includes(arn)).map(({ port }) => port);
  const key = podKey(service);
  return service.ports
    .filter((one) =>
      one.nodePort === nodePort ? one.protocol !== undefined : !added.includes(one.nodePort ?? -1),
    )
    .filter(({ port }) => !leaveBehind.services.includes(`${key}:${port}`))
    .map(({ port, protocol = "TCP" }) =>
      ADOPT_PORT(
        `Service ${key}`,
        `also has port ${port}/${protocol}, which the new load balancer would not serve`,
        { repair: portRepair("services", `${key}:${port}`) },
      ),
    );
}

export const lostListenerFindings = (
  { name, otherPorts }: ExistingBalancer,
  successor: ExistingBalancer | null,
  leaveBehind: LeftBehind,
): Finding[] =>
  otherPorts
    .filter(
      (port) =>
        successor?.otherPorts.includes(port) !== true && !leaveBehind.balancers.includes(`${name}:${port}`),
    )
    .map((port) =>
      ADOPT_PORT(
        `load balancer ${name}`,
        `also listens on ${port}, which the new load balancer would not serve`,
        { repair: portRepair("balancers", `${name}:${port}`) },
      ),
    );

export function shapeFindings(
  service: ServiceFacts,
  aws: AwsFacts,
  { zoneId, names, groups }: NonNullable<Adopted["imports"]>,
  leaveBehind: LeftBehind,
): Finding[] {
  const subject = `Service ${podKey(service)}`;
  const hosts = leaveBehind.services.includes(podKey(service)) ? [] : (service.balancerHosts ?? []);
  const findings = hosts.map((host) =>
    ADOPT_SHAPE(subject, `has a load balancer that its controller manages (${host})`, {
      repair: `${USE_COPY_MODE}; or, if vpc.ingress.loadBalancer is a different one, ${leave("services", podKey(service))}`,
    }),
  );
  if (service.externalTrafficPolicy === "Cluster")
    findings.push(ADOPT_SHAPE(subject, "has externalTrafficPolicy Cluster"));
  for (const name of names) {
    const records = recordsOf(aws.records, zoneId, name);
    const alias = records.find((one) => one.alias !== undefined);
    if (records.some(({ setIdentifier }) => setIdentifier !== undefined))
      findings.push(
        ADOPT_SHAPE(`record ${name}`, "has a routing policy", {
          repair: "make it a simple record, or remove it from vpc.dns.names and switch it yourself",
        }),
      );
    else if (alias !== undefined) findings.push(ADOPT_SHAPE(`record ${name}`, `is ${recordText(alias)}`));
  }
  for (const { name, subnetIds } of aws.groups.filter(
    (one) => groups.includes(one.name) && one.subnetIds.length > 1,
  )) {
    const zones = new Set(aws.subnets.filter(({ id }) => subnetIds.includes(id)).map(({ zone }) => zone));
    if (zones.size > 1)
      findings.push(ADOPT_SHAPE(`Auto Scaling group ${name}`, `spans ${[...zones].sort().join(", ")}`));
  }
  return findings;
}
