/** Starts a lab and builds a shape in it. */
import { Resolver } from "node:dns/promises";
import type { V1Deployment } from "@kubernetes/client-node";
import { openCluster } from "../../../cluster/connect.ts";
import { motoClients } from "../../cloud/endpoint/clients.ts";
import { SHAPES, type ShapeName } from "../../shapes/index.ts";
import { until, ZONES, type Account, type OldCluster } from "../../shapes/shape.ts";
import { Bench } from "../bench.ts";
import type { RehearsalOptions } from "../options.ts";
import type { Report } from "../report.ts";
import { controlPlaneOnly, VpcLab } from "../vpc-lab.ts";
import { FACTOR } from "../vpc.ts";
import { snapshot, type Resource } from "./snapshot.ts";

const ZONE = "lab.example";

export interface ShapeOptions extends RehearsalOptions {
  readonly shape: ShapeName;
  /** Default: the project's own. */
  readonly policyPacks?: readonly string[];
  readonly skipCheckpoints?: boolean;
}

export interface OpenShape {
  readonly bench: Bench;
  readonly lab: VpcLab;
  readonly account: Account;
  readonly old: OldCluster;
  /** The owner's resources before the program has run. */
  readonly original: readonly Resource[];
}

/** Resolves when the old cluster serves its clients. Nothing is left running if it fails. */
export async function openShape(options: ShapeOptions, report: Report): Promise<OpenShape> {
  const { project, shape, progress, signal } = options;
  let lab: VpcLab | undefined;
  const bench = await Bench.open({
    policyPacks: ["policies"],
    ...options,
    stack: "lab",
    lab: controlPlaneOnly(`rehearsal-${shape}`, ZONES[0]),
    surround: async (cluster, dir) => {
      lab = await VpcLab.start(cluster, dir, { project, zone: ZONE, factor: FACTOR, progress, signal });
      return lab;
    },
  });
  try {
    if (lab === undefined) throw new Error("the lab's cloud was not started");
    report.timeFactor = FACTOR;
    report.fact("Shape", shape);
    report.fact("Kubernetes", bench.lab.versions.kubernetes);
    report.fact("AWS provider", bench.engine.aws?.description ?? "none");
    return await build(bench, lab, shape);
  } catch (error) {
    await bench.close(options);
    throw error;
  }
}

async function build(bench: Bench, lab: VpcLab, shape: ShapeName): Promise<OpenShape> {
  const { cloud } = lab;
  const { kubeconfig, context } = bench.lab;
  const dns = { zone: ZONE, zoneId: lab.place.zoneId };
  const account: Account = {
    ...dns,
    cloud,
    kubeconfig,
    aws: motoClients(cloud.endpoint, cloud.region),
    api: openCluster({ kubeconfig, context }),
    octet: lab.octets.old,
    progress: bench.options.progress,
    own: (controller) => {
      lab.surround(controller);
    },
  };
  const old = { ...dns, ...(await SHAPES[shape](account)) };
  await until("every instance has booted", () =>
    cloud.view.instances().every(({ state }) => state === "running"),
  );
  await until("every pod is Ready", async () => {
    const { items } = await account.api.get<{ items: V1Deployment[] }>("/apis/apps/v1/deployments");
    return items.every(({ spec, status }) => status?.readyReplicas === spec?.replicas);
  });
  const resolver = new Resolver();
  resolver.setServers([lab.dataPlane.dns.resolver]);
  for (const { name } of old.targets)
    await until(`${name} resolves`, () => resolver.resolve4(name).then(Boolean, () => false));
  await until("every target has been checked", () => !("initial" in lab.dataPlane.stats().targets));
  return { bench, lab, account, old, original: await snapshot(account) };
}
