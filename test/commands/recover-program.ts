/** A small program for the engine: the components of plan `vpc` that make things of most types, without a cluster. */
import * as pulumi from "@pulumi/pulumi";
import { describe } from "../../analysis/finding.ts";
import { PulumiCli } from "../../cluster/pulumi.ts";
import { DnsRecords } from "../../components/dns-records.ts";
import { Network } from "../../components/network.ts";
import { AutoScalingGroup, LaunchTemplate, Provider } from "../../components/aws.ts";
import { SharedWorkers } from "../../components/shared-workers.ts";
import { WorkerPool } from "../../components/worker-pool.ts";
import { VpcConfig } from "../../config/vpc.ts";
import { readStackState } from "../../plans/state.ts";
import { providerArgs } from "../../plans/vpc/provider.ts";
import { network, pool, records, shared } from "../components/samples.ts";

// As the program's own beginning does it (plans/run.ts).
const stack = `${pulumi.getOrganization()}/${pulumi.getProject()}/${pulumi.getStack()}`;
const state = new PulumiCli({ stack }, new AbortController().signal);
for (const finding of (await readStackState(state, pulumi.getStack())).findings)
  throw new pulumi.RunError(describe(finding));

const config = VpcConfig.parse(new pulumi.Config().requireObject("vpc"));
const options = { providers: { aws: new Provider("aws", providerArgs(config)) } };

const place = new Network("network", { ...network, protect: false }, options);
const workers = new SharedWorkers(
  "workers",
  {
    ...shared,
    managedPolicies: [],
    inlinePolicies: {
      read: {
        Version: "2012-10-17",
        Statement: [{ Effect: "Allow", Action: ["ec2:Describe*"], Resource: "*" }],
      },
    },
    network: { vpcId: place.vpcId, cidrs: network.cidrs },
    ingress: { ...shared.ingress, subnets: Object.values(place.privateSubnets) },
  },
  options,
);
const [group] = pool.groups;
if (group === undefined) throw new Error("the sample has a group");
new WorkerPool(
  "pool",
  {
    ...pool,
    groups: [{ ...group, subnetId: Object.values(place.privateSubnets)[0] ?? "" }],
    size: { min: 0, desired: 0, max: 1 },
    instanceProfileName: workers.instanceProfileName,
    securityGroupIds: [workers.securityGroupId],
    targetGroupArns: [workers.targetGroupArn],
    deregistrationDelaySeconds: 300,
  },
  options,
);
new DnsRecords(
  "dns",
  { ...records, zoneId: config.dns.zoneId, target: workers.loadBalancerDnsName, protect: false },
  options,
);

// As a member of the control plane: deleted before it is made in another subnet.
const member = { name: "member", tags: { KubernetesCluster: "prod" } };
const template = new LaunchTemplate(
  "member-template",
  { ...member, imageId: "ami-0123456789abcdef0", instanceType: "m5.large" },
  { provider: options.providers.aws },
);
const subnets = Object.values(place.privateSubnets);
new AutoScalingGroup(
  "member-group",
  {
    name: member.name,
    minSize: 0,
    desiredCapacity: 0,
    maxSize: 1,
    vpcZoneIdentifiers: [subnets[new pulumi.Config("test").getBoolean("moved") === true ? 1 : 0] ?? ""],
    launchTemplate: { id: template.id, version: "$Latest" },
    waitForCapacityTimeout: "0",
    tags: Object.entries(member.tags).map(([key, value]) => ({ key, value, propagateAtLaunch: true })),
  },
  {
    provider: options.providers.aws,
    deleteBeforeReplace: true,
    replaceOnChanges: ["vpcZoneIdentifiers"],
  },
);
