/** The lab's own picture of its cloud: what moto does not know (who is booting, who is being ended, what drains). */
import type {
  Changed,
  CloudView,
  DrainingTarget,
  KeyPair,
  LabInstance,
  LabLoadBalancer,
  LabRecord,
  LabTarget,
  LabTargetGroup,
  LabZone,
} from "./view.ts";

/** A target group without its targets, which are the lab's own. */
export type TargetGroupSettings = Omit<LabTargetGroup, "targets" | "draining">;

/** Long enough for those who ask what became of an instance. */
const KEEP_ENDED_MS = 60_000;

interface Registrations {
  targets: LabTarget[];
  draining: DrainingTarget[];
}

export class World implements CloudView {
  readonly region: string;
  readonly factor: number;
  /** The certificates that the lab has issued, by ARN. */
  readonly certificates = new Map<string, KeyPair>();
  readonly #foreignZones = new Map<string, LabZone>();
  readonly #foreignRecords = new Map<string, LabRecord>();
  readonly #byApi = new Map<
    string,
    { loadBalancers: readonly LabLoadBalancer[]; targetGroups: readonly TargetGroupSettings[] }
  >();
  readonly #instances = new Map<string, LabInstance>();
  readonly #registrations = new Map<string, Registrations>();
  readonly #listeners = new Set<(what: Changed) => void>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #targetGroups: readonly TargetGroupSettings[] = [];
  #loadBalancers: readonly LabLoadBalancer[] = [];
  #zones: readonly LabZone[] = [];
  #records: readonly LabRecord[] = [];

  constructor(region: string, factor: number) {
    this.region = region;
    this.factor = factor;
  }

  instances(): readonly LabInstance[] {
    return [...this.#instances.values()];
  }

  instance(id: string): LabInstance | undefined {
    return this.#instances.get(id);
  }

  targetGroups(): readonly LabTargetGroup[] {
    return this.#targetGroups.map((settings) => ({
      ...settings,
      ...(this.#registrations.get(settings.arn) ?? { targets: [], draining: [] }),
    }));
  }

  targetGroup(arn: string): LabTargetGroup | undefined {
    return this.targetGroups().find((one) => one.arn === arn);
  }

  loadBalancers(): readonly LabLoadBalancer[] {
    return this.#loadBalancers;
  }

  zones(): readonly LabZone[] {
    return [...this.#zones, ...this.#foreignZones.values()];
  }

  records(): readonly LabRecord[] {
    return [...this.#records, ...this.#foreignRecords.values()];
  }

  keyPairs(arns: readonly (string | undefined)[]): KeyPair[] {
    return arns.flatMap((arn) => this.certificates.get(arn ?? "") ?? []);
  }

  onChange(listener: (what: Changed) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Calls back after this many milliseconds, unless the lab has stopped. */
  later(ms: number, work: () => void): NodeJS.Timeout {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      work();
    }, ms);
    this.#timers.add(timer);
    return timer;
  }

  stop(): void {
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
    this.#listeners.clear();
  }

  putInstance(instance: LabInstance): void {
    this.#instances.set(instance.id, instance);
    this.#tell("instances");
    if (instance.state === "ended") this.later(KEEP_ENDED_MS, () => this.#instances.delete(instance.id));
  }

  putBalancers(
    loadBalancers: readonly LabLoadBalancer[],
    targetGroups: readonly TargetGroupSettings[],
    api: "v2" | "classic" = "v2",
  ): void {
    const all = [...this.#byApi.set(api, { loadBalancers, targetGroups }).values()];
    this.#loadBalancers = all.flatMap((one) => one.loadBalancers);
    this.#targetGroups = all.flatMap((one) => one.targetGroups);
    const arns = new Set(this.#targetGroups.map((one) => one.arn));
    for (const arn of this.#registrations.keys()) if (!arns.has(arn)) this.#registrations.delete(arn);
    this.#tell("loadBalancers");
    this.#tell("targets");
  }

  putRecords(zones: readonly LabZone[], records: readonly LabRecord[]): void {
    this.#zones = zones;
    this.#records = records;
    this.#tell("records");
  }

  putForeign(zone: LabZone, record: LabRecord): void {
    this.#foreignZones.set(zone.id, zone);
    this.#foreignRecords.set(record.name, record);
    this.#tell("records");
  }

  /** Registers an instance; done before, it stays as it is. */
  register(arn: string, id: string, port: number): void {
    const known = this.#registrations.get(arn) ?? { targets: [], draining: [] };
    if (known.targets.some((one) => one.id === id && one.port === port)) return;
    this.#registrations.set(arn, {
      targets: [...known.targets, { id, port, since: Date.now() }],
      draining: known.draining.filter((one) => one.id !== id || one.port !== port),
    });
    this.#tell("targets");
  }

  /**
   * Lets an instance's registrations drain: in one target group or, without `arn`, in all; on one port or on all. Returns
   * when the last is over, or undefined when there is none.
   */
  deregister(id: string, arn?: string, port?: number): number | undefined {
    const now = Date.now();
    let last: number | undefined;
    for (const group of this.#targetGroups) {
      const known = this.#registrations.get(group.arn);
      if (known === undefined || (arn !== undefined && group.arn !== arn)) continue;
      const meant = (one: LabTarget): boolean => one.id === id && (port === undefined || one.port === port);
      const until = now + (group.deregistrationDelaySeconds * 1000) / this.factor;
      const leaving = known.targets.filter(meant).map((one) => ({ ...one, since: now, until }));
      const draining = [...known.draining, ...leaving];
      for (const one of draining.filter(meant)) last = Math.max(last ?? 0, one.until);
      if (leaving.length === 0) continue;
      this.#registrations.set(group.arn, { targets: known.targets.filter((one) => !meant(one)), draining });
      this.#tell("targets");
      this.later(until - now, () => {
        this.#drained(group.arn);
      });
    }
    return last;
  }

  /** Drops every registration of an instance, with nothing left to drain. */
  drop(id: string): void {
    let dropped = false;
    for (const [arn, known] of this.#registrations) {
      const others = (list: readonly LabTarget[]): boolean => list.some((one) => one.id === id);
      if (!others(known.targets) && !others(known.draining)) continue;
      dropped = true;
      this.#registrations.set(arn, {
        targets: known.targets.filter((one) => one.id !== id),
        draining: known.draining.filter((one) => one.id !== id),
      });
    }
    if (dropped) this.#tell("targets");
  }

  #drained(arn: string): void {
    const known = this.#registrations.get(arn);
    if (known === undefined) return;
    const now = Date.now();
    // A timer may fire a millisecond early.
    const draining = known.draining.filter((one) => one.until > now + 5);
    if (draining.length === known.draining.length) return;
    this.#registrations.set(arn, { ...known, draining });
    this.#tell("targets");
  }

  #tell(what: Changed): void {
    for (const listener of this.#listeners) listener(what);
  }
}
