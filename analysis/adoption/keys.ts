/**
 * Search keys for resources that were created outside this program. Their tags are unknown, so a resource without a name or
 * natural key is found through the resources that use it.
 */
import { referenceTo, type DeclaredResource } from "./declared.ts";

type Inputs = DeclaredResource["inputs"];

/** Replaces each resource's tags with the inputs that `cluster/aws/find/existing.ts` searches by. */
export const withKeys = (all: readonly DeclaredResource[]): DeclaredResource[] =>
  all.map((one) => {
    const { tags, ...inputs } = one.inputs;
    return { ...one, inputs: { ...inputs, ...KEYS[one.type]?.(one, all, tags) } };
  });

type Key = (one: DeclaredResource, all: readonly DeclaredResource[], tags: unknown) => Inputs;

const KEYS: Readonly<Record<string, Key>> = {
  // This is the only tag that the config requires.
  "aws:ec2/vpc:Vpc": (_one, _all, tags) => ({ name: (tags as Inputs | undefined)?.["Name"] }),
  "aws:ec2/eip:Eip": (one, all) => ({
    subnetId: subnetsOf(all, "aws:ec2/natGateway:NatGateway", "allocationId", one)[0],
  }),
  "aws:ec2/routeTable:RouteTable": (one, all) => ({
    subnetIds: subnetsOf(all, "aws:ec2/routeTableAssociation:RouteTableAssociation", "routeTableId", one),
  }),
};

/** The subnets of all resources of `type` whose `input` refers to `one`. */
const subnetsOf = (
  all: readonly DeclaredResource[],
  type: string,
  input: string,
  one: DeclaredResource,
): unknown[] =>
  all
    .filter((other) => other.type === type && other.inputs[input] === referenceTo("id", one.name))
    .map(({ inputs }) => inputs["subnetId"]);
