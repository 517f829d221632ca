/** The settings of new load balancers, and what a stage reports about the settings of existing resources. */
import { expect, it } from "vitest";
import type { ExistingBalancer } from "../../analysis/adoption/balancer.ts";
import { judge } from "../../analysis/conditions/index.ts";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { adoptedNames } from "../../plans/vpc/control-plane/names.ts";
import { vpcStages } from "../../plans/vpc/index.ts";
import { resolveSettings } from "../../plans/vpc/settings.ts";
import { account, group } from "../analysis/vpc/aws.ts";
import { resource } from "../components/samples.ts";
import { changed, judged, type Tree } from "../config/vpc-sample.ts";
import { config, movingWith } from "./control-plane-kit.ts";
import { standingAt } from "./vpc-at.ts";
import { stageOf } from "./vpc-kit.ts";

it.each([
  ["ingress", "workers-migration", "pool-edge-migration-eu-central-1a-on-demand-group"],
  ["controlPlane.move.api", "control-plane-api", "control-plane-member-a-group"],
])(
  "%s sets cross-zone balancing, the idle timeout, and how long its groups wait",
  async (path, name, target) => {
    const changes = {
      [`${path}.crossZone`]: false,
      [`${path}.idleTimeoutSeconds`]: 4_000,
      [`${path}.deregistrationDelaySeconds`]: 3_600,
    };
    const declared = await standingAt(config(changes), "api-name");
    expect(resource(declared, `${name}-load-balancer`).inputs["enableCrossZoneLoadBalancing"]).toBe(false);
    expect(resource(declared, `${name}-listener`).inputs["tcpIdleTimeoutSeconds"]).toBe(4_000);
    expect(resource(declared, target).timeouts).toMatchObject({ update: "4200s", delete: "4200s" });
  },
);

it.each([59, 6_001])("an idle timeout of %d s is refused", (seconds) => {
  expect(judged(changed({ "ingress.idleTimeoutSeconds": seconds }))).toMatchObject([
    { rule: "seconds, 60 to 6000" },
  ]);
});

const has = (key: string, value: string) => ({ attributes: { [key]: value } });
const idle = has("tcp.idle_timeout.seconds", "3600");
const guarded = has("deletion_protection.enabled", "true");
const zonal = has("load_balancing.cross_zone.enabled", "false");
const proxy = has("proxy_protocol_v2.enabled", "true");

it.each<[string, Partial<ExistingBalancer>, Tree, string]>([
  ["baseline", has("tcp.idle_timeout.seconds", "350"), {}, ""],
  ["baseline", idle, {}, "refuse BALANCER-DIFFERS"],
  ["api-retire", idle, {}, "refuse BALANCER-DIFFERS"],
  ["shared", idle, { "ingress.idleTimeoutSeconds": 350 }, ""],
  ["retire", idle, {}, ""],
  ["shared", proxy, {}, "refuse BALANCER-DIFFERS"],
  ["shared", proxy, { "ingress.proxyProtocol": true }, ""],
  ["shared", has("preserve_client_ip.enabled", "false"), {}, "refuse BALANCER-DIFFERS"],
  ["shared", zonal, {}, "warn BALANCER-DIFFERS"],
  ["shared", zonal, { "ingress.crossZone": true }, ""],
  ["control-plane", zonal, {}, "warn BALANCER-ZONAL"],
  ["baseline", { protocol: "TLS" }, {}, "refuse BALANCER-LISTENER"],
  ["shared", { otherPorts: [443] }, {}, "warn BALANCER-LISTENER"],
  ["baseline", guarded, {}, "warn BALANCER-PROTECTED"],
  ["retire", guarded, {}, "refuse BALANCER-PROTECTED"],
  ["api-retire", guarded, {}, "refuse BALANCER-PROTECTED"],
  ["final-shared", guarded, {}, "warn BALANCER-PROTECTED"],
  ["final-retire", guarded, {}, "refuse BALANCER-PROTECTED"],
])("at %s, a load balancer with %j and the config %j: '%s'", async (stage, old, changes, expected) => {
  const settings = resolveSettings(config({ finish: {}, ...changes }));
  const balancer = (name: string) =>
    Promise.resolve({ arn: "arn", name, protocol: "TCP", otherPorts: [], attributes: {}, ...old });
  const adopted = new Set(adoptedNames(movingWith()).map(({ urn }) => urn));
  const findings = await stageOf(settings, stage, { balancer }).conflicts?.(adopted);
  expect(findings?.map(({ severity, code }) => `${severity} ${code}`).join()).toBe(expected);
});

it.each([
  ["prod-edge-eu-central-1a-on-demand", "Terminate", ["warn baseline", "refuse drain"]],
  ["prod-edge-eu-central-1a-on-demand-migration", "Terminate", ["refuse final-drain"]],
  ["prod-control-plane-b", "Terminate", ["warn control-plane", "refuse member-b"]],
  ["prod-control-plane-b", "Launch", ["warn control-plane", "refuse member-b"]],
  ["prod-control-plane-b", "ReplaceUnhealthy", []],
])("%s with %s suspended: %j", (name, process, expected) => {
  const world = {
    inventory: NO_INVENTORY,
    aws: account({ groups: [group(name, ["i-1"], { suspended: [process] })] }),
  };
  const stages = vpcStages(resolveSettings(config({ finish: {} })));
  const reported = stages.flatMap((stage) =>
    stage.gate
      .flatMap((one) => judge(world, one))
      .filter(({ code }) => code === "GROUP-SUSPENDED")
      .map(({ severity }) => `${severity} ${stage.name}`),
  );
  expect(reported).toEqual(expected);
});

it.each([
  ["", ["warn baseline", "refuse drain"]],
  ["-migration", ["refuse final-drain"]],
])("only a foreign target group blocks the drain of groups with suffix '%s'", (suffix, expected) => {
  const settings = resolveSettings(config({ finish: {} }));
  const arn = (name: string) =>
    `arn:aws:elasticloadbalancing:eu-central-1:123456789012:targetgroup/${name}/0a`;
  const own = Object.values(settings.fleets).map(({ targetGroup }) => targetGroup);
  const name = `prod-edge-eu-central-1a-on-demand${suffix}`;
  const groups = [group(name, ["i-1"], { targetGroupArns: [...own, "mail"].map(arn) })];
  const reported = vpcStages(settings).flatMap((stage) =>
    stage.gate
      .flatMap((one) => judge({ inventory: NO_INVENTORY, aws: account({ groups }) }, one))
      .filter(({ code }) => code === "GROUP-FOREIGN-TARGETS")
      .map(({ severity, repair }) => ({ at: `${severity} ${stage.name}`, repair })),
  );
  expect(reported.map(({ at }) => at)).toEqual(expected);
  expect(reported[0]?.repair).toContain(
    `--auto-scaling-group-name '${name}' --target-group-arns ${arn("mail")}`,
  );
});
