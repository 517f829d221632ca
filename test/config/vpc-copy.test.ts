import { expect, it } from "vitest";
import { copyExample } from "../docs/example.ts";
import { brief, judged } from "./vpc-sample.ts";

const example = copyExample();
const [pool] = example.pools;
const [ingress] = example.ingresses;
const withPool = (change: object) => ({ pools: [{ ...pool, ...change }] });
const withIngress = (change: object) => ({ ingresses: [{ ...ingress, ...change }] });
const second = { ...ingress, name: "b", service: "b", oldBalancer: "b", loadBalancer: "c", dns: [] };
const withSecond = (change: object) => ({ ingresses: [ingress, { ...second, ...change }] });
const size = (min: number, desired: number, max: number) => withPool({ size: { min, desired, max } });

it.each<[string, object, string[]]>([
  ["the example", {}, []],
  ["no ingress", { ingresses: [] }, []],
  ["two ingresses", withSecond({}), []],
  ["one name in two zones", withSecond({ dns: [{ zoneId: "Z2", names: ["example.com"] }] }), []],
  ["no owner", { old: { ...example.old, owner: undefined } }, ["CONFIG-MISSING old.owner"]],
  ["a key of adopt mode", { adopt: {} }, ["CONFIG-UNKNOWN-KEY adopt"]],
  [
    "two ingresses on one load balancer",
    withSecond({ oldBalancer: ingress?.oldBalancer }),
    ["INGRESS-BALANCER-TWICE ingresses[1].oldBalancer"],
  ],
  [
    "one name for two ingresses",
    withSecond({ dns: [{ ...ingress?.dns[0], names: ["example.com"] }] }),
    ["SETTING-TWICE ingresses[1].dns[0].names[0]"],
  ],
  ["one group for two pools", { pools: [pool, { ...pool, name: "b" }] }, ["SETTING-TWICE pools[1].from"]],
  [
    "a name that is too long with its port",
    withIngress({ loadBalancer: "a".repeat(29) }),
    ["NAME-LENGTH ingresses[0].loadBalancer"],
  ],
  [
    "a name that is too long with the suffix",
    withIngress({ service: "a".repeat(54) }),
    ["SERVICE-NAME-LENGTH ingresses[0].service"],
  ],
  [
    "no private subnets",
    withPool({ subnets: "private" }),
    ["SUBNET-NO-EGRESS new.natGateways", "POOL-ZONE pools[0]"],
  ],
  ["no targets", size(0, 0, 3), ["POOL-INGRESS pools"]],
  [
    "a malformed value beside a wrong one",
    { ...size(4, 3, 5), pods: 7 },
    ["CONFIG-VALUE pods", "POOL-SIZE pools[0].size"],
  ],
])("copy mode with %s", (_, change, findings) => {
  expect(brief(judged({ ...example, ...change }))).toEqual(findings);
});
