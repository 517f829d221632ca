/** An interrupted create of a peering route, in a route table that may belong to another tool. */
import { expect, it } from "vitest";
import { Inputs } from "../../cluster/aws/find/finder.ts";
import { NETWORK_FINDERS } from "../../cluster/aws/find/network.ts";
import type { AwsSession } from "../../cluster/aws/session.ts";
import { pendingNames, stage, wire } from "./recover-kit.ts";

const ROUTE = "aws:ec2/route:Route";
const CIDR = "10.1.0.0/16";
const inputs = { routeTableId: "rtb-1", destinationCidrBlock: CIDR, vpcPeeringConnectionId: "pcx-1" };

async function recoverWith(route: object) {
  const answer = { RouteTables: [{ Routes: [{ DestinationCidrBlock: CIDR, ...route }] }] };
  const session = { call: () => Promise.resolve(answer) } as unknown as AwsSession;
  const found = await NETWORK_FINDERS[ROUTE]?.(session, new Inputs(inputs));
  const { engine, run, lines } = stage([], [wire(ROUTE, "route", { inputs })], () => found ?? "no finder");
  await run();
  const imported = engine.resources.filter(({ type }) => type === ROUTE).map(({ id }) => id);
  return { imported, pending: pendingNames(engine), text: lines.join("\n") };
}

it("imports a route to the stack's peering", async () => {
  expect(await recoverWith({ VpcPeeringConnectionId: "pcx-1" })).toMatchObject({
    imported: [`rtb-1_${CIDR}`],
    pending: [],
  });
});

it.each([{ VpcPeeringConnectionId: "pcx-2" }, { TransitGatewayId: "tgw-1" }])(
  "leaves a route with %j to the user",
  async (target) => {
    const { text, ...result } = await recoverWith(target);
    expect(result).toEqual({ imported: [], pending: ["route"] });
    expect(text).toContain("has another target");
  },
);

it("ignores a route for another CIDR", async () => {
  const route = { DestinationCidrBlock: "10.1.0.0/17", VpcPeeringConnectionId: "pcx-1" };
  expect(await recoverWith(route)).toMatchObject({ imported: [], pending: [] });
});
