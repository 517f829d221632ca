/** What `baseline` declares is found in an account where somebody else made it, with tags of their own. On moto. */
import { CreateSecurityGroupCommand, CreateVpcCommand } from "@aws-sdk/client-ec2";
import { CreateHostedZoneCommand } from "@aws-sdk/client-route-53";
import { beforeAll, expect, test } from "vitest";
import type { Finding } from "../../analysis/finding.ts";
import { referencesIn, resolved, type DeclaredResource } from "../../analysis/adoption/declared.ts";
import type { AwsAccess } from "../../cluster/aws/access.ts";
import { EXISTING_FINDERS } from "../../cluster/aws/find/existing.ts";
import { findCandidates } from "../../cluster/aws/find/index.ts";
import { search } from "../../commands/adopt/search.ts";
import type { VpcConfig } from "../../config/vpc.ts";
import { declaredForAdoption } from "../../plans/vpc/declared.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { unadoptedWorkerFindings } from "../../plans/vpc/name-conflicts.ts";
import { sampleConfig } from "../config/vpc-sample.ts";
import { onMoto, region, type Account } from "../cloud/moto.ts";
import { providerOn, type Made, type Provider } from "../plugins/aws-provider.ts";

let context: Account;
let provider: Provider;
let access: AwsAccess;
let config: VpcConfig;
let declared: readonly DeclaredResource[];
let strangersBefore: readonly Finding[];
const made = new Map<string, Made>();

beforeAll(async () => {
  context = await onMoto();
  provider = await providerOn(context.cloud);
  const { ec2, route53 } = context.clients;
  access = {
    region,
    endpoint: context.cloud.endpoint,
    clusterTag: "prod",
    vpcs: [],
    zoneIds: [],
  };
  const zone = await route53.send(
    new CreateHostedZoneCommand({ Name: "apps.example.com.", CallerReference: "1" }),
  );
  config = sampleConfig({
    "old.cidrs": ["10.0.0.0/16", "10.1.0.0/16"],
    "old.natGateways": true,
    "dns.zoneId": (zone.HostedZone?.Id ?? "").replace("/hostedzone/", ""),
    "workers.managedPolicies": ["arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly"],
    "workers.inlinePolicies": {
      describe: {
        Version: "2012-10-17",
        Statement: [{ Effect: "Allow", Action: ["ec2:Describe*"], Resource: "*" }],
      },
    },
    "workers.image": "ami-12c6146b",
    "pools.0.size": { min: 0, desired: 0, max: 1 },
    "pools.1.size": { min: 0, desired: 0, max: 1 },
  });
  declared = await declaredForAdoption(config);
  // Neighbours that are not meant.
  const other = await ec2.send(new CreateVpcCommand({ CidrBlock: "10.0.0.0/16" }));
  await ec2.send(
    new CreateSecurityGroupCommand({
      GroupName: "prod-workers",
      Description: "Another's",
      VpcId: other.Vpc?.VpcId,
    }),
  );
  strangersBefore = await strangers();
  // What is named by its name, not by a reference, has to be there first.
  const isRole = ({ type }: DeclaredResource): boolean => type === "aws:iam/role:Role";
  const ordered = [...declared.filter(isRole), ...declared.filter((one) => !isRole(one))];
  for (let open = ordered; open.length > 0; open = open.filter(({ name }) => !made.has(name)))
    for (const one of open.filter(({ inputs }) => [...referencesIn(inputs)].every((name) => made.has(name))))
      made.set(one.name, await provider.create(one.type, inputsOf(one)));
});

/** As the program would make it, but for the tags: only the VPC's name is as the config says. */
function inputsOf({ type, inputs }: DeclaredResource): Readonly<Record<string, unknown>> {
  const { tags: _, ...rest } = resolved(inputs, (reference) => {
    const { id, state } = made.get(reference.name) ?? { id: "", state: {} };
    return reference.output === "id" ? id : String(state[reference.output]);
  });
  const own = type === "aws:ec2/vpc:Vpc" ? { tags: { Name: "old" } } : {};
  return { ...rest, ...own };
}

const strangers = (): Promise<readonly Finding[]> =>
  unadoptedWorkerFindings(resolveSettings(config), new Set(), "prod", (things) =>
    findCandidates(access, things, context.signal, EXISTING_FINDERS),
  );

test("a preview of baseline refuses to make them again, and had nothing to refuse before", async () => {
  expect(strangersBefore).toEqual([]);
  const [found] = await strangers();
  expect(found?.repair).toContain(`network-old-vpc: ${made.get("network-old-vpc")?.id ?? ""}, `);
});

test("each is found, and `pulumi import` takes what is found", async () => {
  const judged = await search(declared, {}, (sought) =>
    findCandidates(access, sought, context.signal, EXISTING_FINDERS),
  );
  expect(judged.filter(({ verdict }) => verdict.kind !== "there")).toEqual([]);
  for (const { create: one, verdict } of judged) {
    const id = verdict.kind === "there" ? verdict.importId : "";
    const imported = await provider.import(one.type, id);
    expect(imported.id, one.name).toBe(made.get(one.name)?.id);
  }
});
