/**
 * The lab's cloud: moto behind an endpoint that refuses what AWS refuses, with Auto Scaling groups whose instances become
 * Nodes of the lab's cluster. See README.md.
 */
import { devNull } from "node:os";
import { dirname, resolve } from "node:path";
import { LabError, messageOf } from "../cluster/errors.ts";
import { loadLab } from "../cluster/index.ts";
import { layoutOf } from "../cluster/layout.ts";
import { importCertificate, type Certificate } from "./certificates.ts";
import { CREDENTIALS, motoClients } from "./endpoint/clients.ts";
import type { Faults } from "./endpoint/faults.ts";
import { CallLog } from "./endpoint/log.ts";
import { STACK_KEY, type StackCall } from "./endpoint/stack-calls.ts";
import { motoReader } from "./endpoint/moto-reader.ts";
import { startEndpoint } from "./endpoint/server.ts";
import { MotoFleet } from "./fleet.ts";
import { foreignZone, type ForeignZone } from "./foreign-zone.ts";
import { AutoScaling } from "./groups.ts";
import { Instances, type Admission, type InstanceDelays, type MachinePrograms } from "./instances.ts";
import { Kubernetes } from "./kubernetes.ts";
import { startMoto } from "./moto.ts";
import { refreshBalancers, refreshRecords } from "./refresh.ts";
import type { CloudView, DataPlaneView } from "./view.ts";
import { World } from "./world.ts";

export type { Fault } from "./endpoint/faults.ts";
export type { LoggedCall } from "./endpoint/log.ts";
export type { MachinePrograms } from "./instances.ts";
export type { Launched } from "./node.ts";
export type { CloudView, DataPlaneView } from "./view.ts";

export interface CloudDelays extends InstanceDelays {
  /** AWS's seconds, divided by the factor: from an instance's unplanned end until its group replaces it. */
  readonly replaceSeconds: number;
}

export interface CloudOptions {
  /** A lab's folder, best the cluster's own, so that one `lab down` ends all: moto's record and log go there. */
  readonly dir: string;
  /** A lab cluster's own, in its folder: instances of groups become its Nodes. Without it they only run. */
  readonly kubeconfig?: string | undefined;
  readonly region: string;
  readonly delays?: Partial<CloudDelays> | undefined;
  /** AWS's times are divided by it; 1 or more. */
  readonly factor?: number | undefined;
  /** Of the instances' kubelets; default: the API server's own. */
  readonly kubeletVersion?: string | undefined;
  /** moto's program; default: the toolchain's. */
  readonly motoFile?: string | undefined;
  /** Record of every call that changes something, JSON lines; default: `logs/aws-calls.jsonl` in the folder. */
  readonly callLog?: string | undefined;
  readonly progress?: ((line: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface Cloud {
  /** Where AWS is, for every service: `http://127.0.0.1:<port>`. */
  readonly endpoint: string;
  readonly region: string;
  /** What a process needs to find it: endpoint, region, credentials that are none. */
  readonly env: Readonly<Record<string, string>>;
  readonly view: CloudView;
  readonly faults: Faults;
  /** Path of the record of calls. */
  readonly callLog: string;
  /** Every call made with the credentials of `env`, reads included. */
  readonly stackCalls: readonly StackCall[];
  /** Target health and flows come from it from now on. */
  attach(dataPlane: DataPlaneView): void;
  /** They run on instances that boot from now on. */
  run(programs: MachinePrograms): void;
  /** It decides about instances that boot from now on. */
  admit(admission: Admission): void;
  /** Issues a certificate in ACM that TLS listeners can serve. */
  certificate(names: readonly string[]): Promise<Certificate>;
  foreignZone(apex: string): ForeignZone;
  stop(): Promise<void>;
}

const DELAYS: CloudDelays = { bootSeconds: [1, 3], nodeGoneSeconds: [0.5, 1.5], replaceSeconds: 60 };
const FLOWS_EVERY_MS = 1000;

/**
 * The provider pauses before it asks whether a change is done: 30 s for a load balancer, 15 s for a record. With these
 * settings, which its own tests use, it sends the same calls without the pauses (terraform-provider-aws,
 * internal/retry/state.go). Nothing is recorded or replayed outside of those tests.
 */
const NO_PROVIDER_PAUSES = { VCR_MODE: "REPLAY_ONLY", VCR_PATH: devNull };

export async function startCloud(options: CloudOptions): Promise<Cloud> {
  const { region, factor = 1, progress = () => undefined } = options;
  if (!(factor >= 1)) throw new LabError(`the cloud's time factor is ${factor}; it must be 1 or more`);
  const delays = { ...DELAYS, ...options.delays };
  const stopping = new AbortController();
  const moto = await startMoto({ ...options, file: options.motoFile, progress });
  const closers: (() => Promise<void> | void)[] = [() => moto.stop()];
  const stop = async (): Promise<void> => {
    stopping.abort();
    for (const close of closers.splice(0).reverse()) await close();
  };
  try {
    const clients = motoClients(moto.url, region);
    closers.push(() => {
      clients.close();
    });
    const world = new World(region, factor);
    closers.push(() => {
      world.stop();
    });
    const kubernetes =
      options.kubeconfig === undefined
        ? undefined
        : await Kubernetes.connect({
            lab: await loadLab(dirname(options.kubeconfig)),
            ec2: clients.ec2,
            kubeletVersion: options.kubeletVersion,
            progress,
            signal: stopping.signal,
          });
    closers.push(() => kubernetes?.close());
    const exclusive = queue();
    const instances = new Instances(world, kubernetes, delays, progress);
    let forget = (): void => undefined;
    const groups = new AutoScaling({
      fleet: new MotoFleet(clients, region),
      world,
      instances,
      replaceSeconds: delays.replaceSeconds,
      exclusive: (work) =>
        exclusive(async () => {
          try {
            return await work();
          } finally {
            forget();
          }
        }),
      failed: (error) => {
        if (!stopping.signal.aborted) progress(`the cloud failed in the background: ${messageOf(error)}`);
      },
      progress,
    });
    const failedPeerings = new Set<string>();
    const reader = motoReader(clients, groups, failedPeerings);
    const callLog = options.callLog ?? resolve(layoutOf(options.dir).logs, "aws-calls.jsonl");
    const log = new CallLog(callLog);
    closers.push(() => log.close());
    // The first call of each service makes moto load it, which takes a second or two: not in somebody's first request.
    await Promise.all([refreshBalancers(clients, world), refreshRecords(clients, world), reader.vpcs()]);
    reader.forget();
    const endpoint = await startEndpoint({
      motoUrl: moto.url,
      reader,
      log,
      exclusive,
      clients,
      world,
      groups,
      instances,
      failedPeerings,
    });
    forget = () => {
      endpoint.forget();
    };
    closers.push(() => endpoint.close());
    let sampling: NodeJS.Timeout | undefined;
    closers.push(() => {
      clearInterval(sampling);
    });
    options.signal?.throwIfAborted();
    progress(`AWS endpoint for ${region} at ${endpoint.url}, times divided by ${factor}`);
    return {
      endpoint: endpoint.url,
      region,
      env: {
        AWS_ENDPOINT_URL: endpoint.url,
        AWS_REGION: region,
        AWS_DEFAULT_REGION: region,
        AWS_ACCESS_KEY_ID: STACK_KEY,
        AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretAccessKey,
        AWS_EC2_METADATA_DISABLED: "true",
        AWS_CONFIG_FILE: devNull,
        AWS_SHARED_CREDENTIALS_FILE: devNull,
        ...(factor > 1 && NO_PROVIDER_PAUSES),
      },
      view: world,
      faults: endpoint.faults,
      callLog,
      stackCalls: endpoint.stackCalls,
      attach: (dataPlane) => {
        endpoint.attach(dataPlane);
        clearInterval(sampling);
        sampling = setInterval(() => {
          endpoint.flows.record(dataPlane.flows());
        }, FLOWS_EVERY_MS);
      },
      run: (programs) => {
        instances.programs = programs;
      },
      admit: (admission) => {
        instances.admission = admission;
      },
      certificate: (names) => importCertificate(names, { dir: options.dir, motoUrl: moto.url, world }),
      foreignZone: (apex) => foreignZone(world, apex),
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Runs works one after the other. */
function queue(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const next = last.then(work, work);
    last = next.catch(() => undefined);
    return next;
  };
}
