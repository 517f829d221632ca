/**
 * A coordination.k8s.io/v1 Lease in kube-system lets only one mutating command run on a cluster at a time.
 * A killed run leaves its lease behind. The next run waits for it to expire, or takes it at once if the holder was a local
 * process that has exited. Clocks differ between machines, so expiry is measured on the waiter's clock, as in client-go's
 * leader election.
 */
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { ApiError, type Api } from "./api.ts";
import { isRunning } from "./pid.ts";

const PATH = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
const NAME = "cluster-migration";
const DURATION_SECONDS = 30;
const RENEW_MS = 5_000;
/** A renewal this many lease durations old has expired despite any clock skew, so there is no need to wait. */
const STALE_DURATIONS = 20;

/** Only the fields in use. All others are written back unchanged. */
interface Lease {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly renewTime?: string;
  };
}

export interface HeldLease {
  release(): Promise<void>;
}

export interface AcquireOptions {
  readonly what: string;
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
  /** Called when another holder has taken the lease: the work must stop. */
  readonly lost: (reason: string) => void;
  readonly wait: (milliseconds: number) => Promise<void>;
  /** Retries a call while the API server is unavailable. */
  readonly retried: <T>(work: () => Promise<T>) => Promise<T>;
}

/** Waits for the lease, takes it and renews it until released. */
export async function acquireLease(api: Api, options: AcquireOptions): Promise<HeldLease> {
  const identity = `${hostname()}/${process.pid}/${randomUUID().slice(0, 8)}/${options.what}`;
  let reported = false;
  const watched = { renewTime: "", since: performance.now() };
  for (;;) {
    options.signal.throwIfAborted();
    const readStarted = performance.now();
    const current = await options.retried(() => api.find<Lease>(`${PATH}/${NAME}`));
    // The holder could not renew while the API server was unavailable, so that time does not count against it.
    watched.since += performance.now() - readStarted;
    // An earlier write arrived, and only its answer was lost.
    if (current?.spec?.holderIdentity === identity) break;
    const renewTime = current?.spec?.renewTime ?? "";
    if (renewTime !== watched.renewTime) Object.assign(watched, { renewTime, since: performance.now() });
    if (current === null || isFree(current, performance.now() - watched.since)) {
      if (await options.retried(() => tryWrite(api, current, identity))) break;
    } else if (!reported) {
      reported = true;
      options.progress(
        `waiting: ${current.spec?.holderIdentity ?? "another run"} is working on this cluster`,
      );
    }
    await options.wait(1_000);
  }
  const timer = setInterval(() => {
    void renew(api, identity).then(
      (mine) => {
        if (!mine) options.lost("another run took the lock on this cluster");
      },
      // The API can be down for minutes while a control plane restarts. The next renewal shows whether the lease was kept.
      () => undefined,
    );
  }, RENEW_MS);
  timer.unref();
  return {
    release: async () => {
      clearInterval(timer);
      const current = await api.find<Lease>(`${PATH}/${NAME}`);
      if (current?.spec?.holderIdentity === identity) {
        await put(api, {
          ...current,
          spec: { ...current.spec, holderIdentity: "", leaseDurationSeconds: 1 },
        });
      }
    },
  };
}

/** @param unchangedMs  how long `renewTime` has been observed without a change */
function isFree(lease: Lease, unchangedMs: number): boolean {
  const holder = lease.spec?.holderIdentity ?? "";
  if (holder === "") return true;
  const duration = (lease.spec?.leaseDurationSeconds ?? DURATION_SECONDS) * 1_000;
  if (unchangedMs > duration) return true;
  const renewed = lease.spec?.renewTime === undefined ? 0 : new Date(lease.spec.renewTime).getTime();
  if (Date.now() > renewed + duration * STALE_DURATIONS) return true;
  const [host, pid] = holder.split("/");
  return host === hostname() && !isRunning(Number(pid));
}

async function tryWrite(api: Api, current: Lease | null, identity: string): Promise<boolean> {
  const now = microTime();
  const spec = {
    holderIdentity: identity,
    leaseDurationSeconds: DURATION_SECONDS,
    acquireTime: now,
    renewTime: now,
  };
  try {
    if (current === null) {
      await api.request(PATH, {
        method: "POST",
        body: {
          apiVersion: "coordination.k8s.io/v1",
          kind: "Lease",
          metadata: { name: NAME, namespace: "kube-system" },
          spec,
        },
      });
    } else {
      // The body carries the resourceVersion that was read, so only one contender wins.
      await api.request(`${PATH}/${NAME}`, { method: "PUT", body: { ...current, spec } });
    }
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.status === 409) return false;
    throw error;
  }
}

async function renew(api: Api, identity: string): Promise<boolean> {
  const current = await api.find<Lease>(`${PATH}/${NAME}`);
  if (current?.spec?.holderIdentity !== identity) return false;
  await put(api, { ...current, spec: { ...current.spec, renewTime: microTime() } });
  return true;
}

async function put(api: Api, lease: Lease): Promise<void> {
  try {
    await api.request(`${PATH}/${NAME}`, { method: "PUT", body: lease });
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 409)) throw error;
  }
}

/** MicroTime: RFC 3339 with exactly six fractional digits. */
const microTime = (): string => new Date().toISOString().replace("Z", "000Z");
