/**
 * Carries changes out. A call without a handler goes to moto as it is. Everything here runs alone (one change at a time),
 * after the rules had nothing against it.
 */
import { refreshClassic } from "../../classic.ts";
import { refreshBalancers, refreshRecords } from "../../refresh.ts";
import type { Answer } from "../answer.ts";
import type { MotoAnswer } from "../moto-call.ts";
import { keyOf } from "../request.ts";
import { balancingHandlers } from "./balancing.ts";
import { classicHandlers } from "./classic.ts";
import { groupHandlers } from "./groups.ts";
import { ok, type Context, type Handler, type Handlers } from "./handler.ts";
import { hookHandlers } from "./hooks.ts";
import { networkHandlers } from "./network.ts";

/**
 * moto refuses to create a record that was there before, though it has been deleted. What is there now the rules have
 * looked at.
 */
const changeRecords: Handler = ({ pass }) =>
  pass({}, (body) => body.replaceAll("<Action>CREATE</Action>", "<Action>UPSERT</Action>"));

const HANDLERS: Handlers = {
  ...groupHandlers,
  ...hookHandlers,
  ...classicHandlers,
  ...networkHandlers,
  ...balancingHandlers,
  "route53:ChangeResourceRecordSets": changeRecords,
};

const TARGETS = [
  "elasticloadbalancing:RegisterTargets",
  "elasticloadbalancing:DeregisterTargets",
  ...Object.keys(classicHandlers),
];

/** Carries a change out, and brings the lab's picture up to it. */
export async function carryOut(context: Context): Promise<MotoAnswer | Answer> {
  const { request, clients, world, pass } = context;
  const key = keyOf(request);
  const handler = HANDLERS[key];
  const answer = await (handler === undefined ? pass() : handler(context));
  if (ok(answer) && request.service === "elasticloadbalancing" && !TARGETS.includes(key)) {
    await (key.startsWith("classic:") ? refreshClassic : refreshBalancers)(clients, world);
  }
  if (ok(answer) && request.service === "route53") await refreshRecords(clients, world);
  return answer;
}
