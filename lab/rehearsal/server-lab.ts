/** The surroundings of a rehearsal of plan `server`: three machines with Talos Linux, DNS, and what the operator has at hand. */
import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { execa } from "execa";
import { parse, stringify } from "yaml";
import { parseVersions } from "../../cluster/talos/output.ts";
import { ensure } from "../../toolchain/index.ts";
import { startCloud, type Cloud } from "../cloud/index.ts";
import { writeAtomic } from "../cluster/files.ts";
import type { Lab, LabConfigInput } from "../cluster/index.ts";
import { kubeconfig } from "../cluster/kubeconfig.ts";
import { pkiOf } from "../cluster/pki.ts";
import { write } from "../talos/config.ts";
import { generateConfig, PORTS, TalosLab, type Cluster } from "../talos/index.ts";
import { startPrometheus, type Recorded } from "../talos/prometheus.ts";
import { startProxy } from "../talos/proxy.ts";
import type { Surroundings } from "./bench.ts";
import { takeOctets, type Octets } from "./octets.ts";
import { IMAGE, makeImage } from "./server-image.ts";
import { issuersOf, machinesOf, NAMES, RENEW_SECONDS, SIZE, type ServerPlace } from "./server-config.ts";
import { startNames, type Names } from "./server-names.ts";
import { createSites } from "./server-workload.ts";

export interface ServerLabOptions {
  readonly project: string;
  readonly progress: (line: string) => void;
  readonly signal?: AbortSignal;
  /** Applies to kubelets; see TalosOptions. */
  readonly renewSeconds?: number;
}

const TALOSCTL_MS = 120_000;
const CPU = "4";
const MEMORY = "8Gi";
const TAINT = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" as const };

/** The cluster before its machines have addresses of their own. */
export function smallMachines(name: string): LabConfigInput {
  const { controlPlane, worker } = machinesOf({ old: 0, new: 0 });
  return {
    name,
    nodes: [
      { name: controlPlane.node, controlPlane: true, taints: [TAINT], cpu: CPU, memory: MEMORY },
      { name: worker.node, cpu: CPU, memory: MEMORY },
    ],
    podReadySeconds: [0.5, 1],
    podTerminationSeconds: [0.3, 0.6],
    // As a real control plane: a kubelet cannot renew its lease while the API has no etcd, and its pods would not be Ready for that.
    nodeMonitorGraceSeconds: 50,
  };
}

export class ServerLab implements Surroundings {
  readonly talos: TalosLab;
  readonly place: ServerPlace;
  readonly env: Readonly<Record<string, string>>;
  readonly tools: Readonly<Record<"cosign" | "talosctl", string>>;
  readonly vpcOctets = [];
  readonly awsCalls: Cloud["stackCalls"];
  readonly #project: string;
  readonly #names: Names;
  readonly #proxy: string;
  readonly #stops: readonly (() => Promise<void> | void)[];

  private constructor(
    parts: Pick<ServerLab, "talos" | "place" | "env" | "tools" | "awsCalls">,
    { project }: ServerLabOptions,
    names: Names,
    proxy: string,
    stops: readonly (() => Promise<void> | void)[],
  ) {
    this.talos = parts.talos;
    this.place = parts.place;
    this.env = parts.env;
    this.awsCalls = parts.awsCalls;
    this.tools = parts.tools;
    this.#project = project;
    this.#names = names;
    this.#proxy = proxy;
    this.#stops = stops;
  }

  /** Nothing is left running when it fails. */
  static async start(lab: Lab, dir: string, options: ServerLabOptions): Promise<ServerLab> {
    const { project, progress, signal } = options;
    const stops: (() => Promise<void> | void)[] = [];
    try {
      const found = await ensure(["cosign", "talosctl"], { progress });
      const fileOf = (id: "cosign" | "talosctl"): string => found.get(id)?.path ?? id;
      const tools = { cosign: fileOf("cosign"), talosctl: fileOf("talosctl") };
      const release = await releaseOf(tools.talosctl);
      const octets = await takeOctets();
      stops.push(() => {
        octets.release();
      });
      const stop = signal === undefined ? {} : { signal };
      const cloud: Cloud = await startCloud({
        dir: path.join(dir, "cloud"),
        region: "eu-central-1",
        // Any factor above 1 switches off the provider's pause after each record. This plan uses no other delay of the cloud.
        factor: 2,
        progress,
        ...stop,
      });
      stops.push(() => cloud.stop());
      const names: Names = await startNames(cloud, octets);
      stops.push(() => names.stop());
      const proxy = await startProxy((name) => names.addressOf(name));
      stops.push(() => proxy.stop());

      const talos = await startTalos(lab, octets, release, options);
      stops.push(() => talos.stop());
      const files = path.join(dir, "operator");
      await mkdir(files, { recursive: true, mode: 0o700 });
      const at = (name: string): string => path.join(files, name);
      const { controlPlane, worker } = machinesOf(octets);
      await writeAtomic(
        at("talosconfig"),
        await talos.credentials.talosconfig(NAMES.cluster, [controlPlane.address]),
      );
      const prometheus = await startPrometheus(talos.layout, week([controlPlane, worker]), progress);
      await createSites(talos, machinesOf(octets).worker.node);
      const relative = (name: string): string => path.relative(project, at(name));
      const place: ServerPlace = {
        octets,
        release,
        kubeconfig: relative("kubeconfig.yaml"),
        talosconfig: relative("talosconfig"),
        newConfig: relative("big-1.yaml"),
        zoneId: names.zoneId,
        route53: cloud.endpoint,
        resolvers: names.resolvers,
        prometheus,
        image: {
          file: relative(IMAGE.file),
          checksums: relative(IMAGE.checksums),
          bundle: relative(IMAGE.bundle),
          key: relative(IMAGE.key),
        },
      };
      const made = new ServerLab(
        { talos, place, env: cloud.env, tools, awsCalls: cloud.stackCalls },
        options,
        names,
        proxy.url,
        stops,
      );
      await made.callBy(machinesOf(octets).controlPlane.address);
      return made;
    } catch (error) {
      for (const stop of stops.reverse()) await stop();
      throw error;
    }
  }

  /** Resolves a name through the lab's resolver. */
  addressOf(name: string): string | undefined {
    return this.#names.addressOf(name);
  }

  /** Points the kubeconfig to another name of the API server, as an operator does between stages. */
  async callBy(host: string): Promise<void> {
    const { layout } = this.talos;
    const pki = pkiOf(layout);
    const config = parse(
      await kubeconfig({
        name: NAMES.cluster,
        user: "admin",
        server: `https://${host}:${PORTS.api}`,
        ca: pki.ca.cert,
        client: pki.stack,
      }),
    ) as { clusters: { cluster: Record<string, string> }[] };
    // Names of the lab are known to its own name server only.
    for (const { cluster } of config.clusters) cluster["proxy-url"] = this.#proxy;
    await writeAtomic(path.resolve(this.#project, this.place.kubeconfig), stringify(config));
  }

  /** Runs `talosctl` on one machine. @throws Error with its output */
  async run(address: string, command: readonly string[]): Promise<string> {
    const insecure = command.includes("--insecure");
    const access = [`--talosconfig=${this.place.talosconfig}`, `--endpoints=${address}`];
    const argv = [...command, ...(insecure ? [] : access), `--nodes=${address}`];
    return (await execa(this.tools.talosctl, argv, { cwd: this.#project, timeout: TALOSCTL_MS })).stdout;
  }

  /** The new machine's config, made from the old one's own, as docs/server.md tells its reader. */
  async writeNewConfig(): Promise<void> {
    const { controlPlane, new: fresh } = machinesOf(this.place.octets);
    const own = {
      machine: { network: { hostname: fresh.node } },
      cluster: { allowSchedulingOnControlPlanes: true },
    };
    const file = path.resolve(this.#project, this.place.newConfig);
    const get = ["get", "machineconfig", "v1alpha1", "--output=jsonpath={.spec}"];
    const old = await this.run(controlPlane.address, get);
    await writeAtomic(file, old.replace(`${controlPlane.address}/32`, `${fresh.address}/32`));
    await execa(this.tools.talosctl, [
      "machineconfig",
      "patch",
      file,
      `--patch=${write(own)}`,
      `--output=${file}`,
    ]);
  }

  /** In maintenance mode: booted from the image, or, after a way back over `join`, from its own emptied disk. */
  async startNew(): Promise<void> {
    await this.talos.machine(machinesOf(this.place.octets).new.address).switchOn();
  }

  /** Provides the files that an operator downloads before starting the new machine, signed by a real cosign. */
  async download(): Promise<void> {
    await makeImage(this.tools.cosign, path.resolve(this.#project, path.dirname(this.place.image.file)));
  }

  async stop(): Promise<void> {
    for (const stop of [...this.#stops].reverse()) await stop();
  }
}

/** The plan demands one release for talosctl and the machines, so the machines take that of the talosctl at hand. */
async function releaseOf(talosctl: string): Promise<string> {
  const { client } = parseVersions((await execa(talosctl, ["version", "--client"])).stdout);
  if (client === null) throw new Error(`'${talosctl} version --client' prints no release`);
  return client;
}

/** A week of two small machines, busiest at the same hour. */
const week = (machines: readonly { readonly address: string }[]): Recorded[] =>
  machines.map(({ address }) => ({
    address,
    memoryBytes: 8 * 2 ** 30,
    cores: 4,
    use: (at) => 0.4 + 0.3 * Math.sin((at / 86_400) * 2 * Math.PI),
  }));

async function startTalos(
  lab: Lab,
  octets: Octets,
  release: string,
  { progress, renewSeconds }: ServerLabOptions,
): Promise<TalosLab> {
  const { controlPlane, worker, new: fresh } = machinesOf(octets);
  const cluster: Cluster = {
    name: NAMES.cluster,
    id: randomBytes(32).toString("base64url"),
    secret: randomBytes(32).toString("hex"),
    endpoint: `https://${controlPlane.address}:${PORTS.api}`,
    // The name has long existed, but the endpoint is still an address.
    certNames: [NAMES.api],
    version: release,
  };
  const small = { cpu: CPU, memory: MEMORY, diskBytes: 20 * 2 ** 30 };
  return await TalosLab.start({
    lab,
    version: release,
    machines: [
      {
        hardware: { ...small, address: controlPlane.address },
        config: generateConfig(cluster, {
          type: "controlplane",
          hostname: controlPlane.node,
          takesPods: false,
          address: controlPlane.address,
        }),
      },
      {
        hardware: { ...small, address: worker.address },
        config: generateConfig(cluster, { type: "worker", hostname: worker.node, takesPods: true }),
      },
      { hardware: { ...SIZE, address: fresh.address } },
    ],
    progress,
    // Without an overlap the plan must restart the pods. Quick renewals would hide a failure to do so.
    renewSeconds:
      renewSeconds ?? (issuersOf(release) === "overlap" ? RENEW_SECONDS.quick : RENEW_SECONDS.real),
  });
}
