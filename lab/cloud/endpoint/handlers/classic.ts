/** The instances of Classic Load Balancers. The lab keeps them itself, because moto knows neither health nor draining. */
import { classicId } from "../../classic.ts";
import type { DataPlaneView, LabTargetGroup, LabTargetHealth } from "../../view.ts";
import type { World } from "../../world.ts";
import { refusalAnswer, resultAnswer, type Answer } from "../answer.ts";
import { items, text, type AwsRequest } from "../request.ts";
import { unchecked } from "../target-health.ts";
import type { Handler, Handlers } from "./handler.ts";

const idsIn = ({ params }: AwsRequest): string[] =>
  items(params, "Instances").flatMap((one) => text(one, "InstanceId") ?? []);

function withBalancer(request: AwsRequest, world: World, answer: (group: LabTargetGroup) => Answer): Answer {
  const name = text(request.params, "LoadBalancerName") ?? "";
  const group = world.targetGroup(classicId(name));
  if (group !== undefined) return answer(group);
  return refusalAnswer(request, {
    code: "LoadBalancerNotFound",
    message: `There is no ACTIVE Load Balancer named '${name}'`,
  });
}

function instancesXml(world: World, name: string): string {
  const targets = world.targetGroup(classicId(name))?.targets ?? [];
  return `<Instances>${targets.map(({ id }) => `<member><InstanceId>${id}</InstanceId></member>`).join("")}</Instances>`;
}

/** Instances must be in the load balancer's VPC (ELB API Reference, RegisterInstancesWithLoadBalancer). */
const register: Handler = async ({ request, world, reader }) => {
  const ids = idsIn(request);
  const found = await reader.instances(ids);
  return withBalancer(request, world, ({ arn, name, port, vpcId }) => {
    const foreign = ids.find((id) => !found.some((one) => one.id === id && one.vpcId === vpcId));
    if (foreign !== undefined) {
      const message = `EC2 instance ${foreign} is not in the same VPC as ELB.`;
      return refusalAnswer(request, { code: "InvalidInstance", message });
    }
    for (const id of ids) world.register(arn, id, port);
    return resultAnswer(request, instancesXml(world, name));
  });
};

const deregister: Handler = ({ request, world }) =>
  Promise.resolve(
    withBalancer(request, world, ({ arn, name }) => {
      for (const id of idsIn(request)) world.deregister(id, arn);
      return resultAnswer(request, instancesXml(world, name));
    }),
  );

export const classicHandlers: Handlers = {
  "classic:RegisterInstancesWithLoadBalancer": register,
  "classic:DeregisterInstancesFromLoadBalancer": deregister,
};

/** State, ReasonCode and Description (ELB API Reference, InstanceState). */
const STATES: Readonly<Record<LabTargetHealth["state"], readonly [string, string, string]>> = {
  healthy: ["InService", "N/A", "N/A"],
  draining: ["InService", "N/A", "Instance deregistration currently in progress."],
  initial: ["OutOfService", "ELB", "Instance registration is still in progress."],
  unhealthy: [
    "OutOfService",
    "Instance",
    "Instance has failed at least the UnhealthyThreshold number of health checks consecutively.",
  ],
  unused: [
    "OutOfService",
    "Instance",
    "Instance is terminated, or in a zone that the load balancer does not serve.",
  ],
  unavailable: ["Unknown", "ELB", "A transient error occurred. Please try again later."],
};

export function instanceHealth(
  request: AwsRequest,
  world: World,
  dataPlane: DataPlaneView | undefined,
): Answer {
  const asked = idsIn(request);
  return withBalancer(request, world, (group) => {
    const members = (dataPlane?.targetHealth(group.arn) ?? unchecked(group))
      .filter(({ id }) => asked.length === 0 || asked.includes(id))
      .map(({ id, state }) => {
        const [name, reason, description] = STATES[state];
        return `<member><InstanceId>${id}</InstanceId><State>${name}</State><ReasonCode>${reason}</ReasonCode><Description>${description}</Description></member>`;
      });
    return resultAnswer(request, `<InstanceStates>${members.join("")}</InstanceStates>`);
  });
}

/** Adds the instances to DescribeLoadBalancers, and the zones, which moto does not derive from subnets. */
export function editClassic(xml: string, world: World): string {
  return xml
    .replaceAll(/<(Instances|AvailabilityZones)(?:\/>|>.*?<\/\1>)/gsu, "")
    .replaceAll(/<LoadBalancerName>([^<]+)<\/LoadBalancerName>/gu, (element, name: string) => {
      const zones = world.loadBalancers().find(({ arn }) => arn === classicId(name))?.zones ?? [];
      const members = zones.map(({ zone }) => `<member>${zone}</member>`).join("");
      return `${element}${instancesXml(world, name)}<AvailabilityZones>${members}</AvailabilityZones>`;
    });
}
