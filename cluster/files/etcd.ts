/** etcd's members from what etcdctl printed: the list, joined with what each endpoint says of itself. */
import type { EtcdMemberFacts } from "../../analysis/world.ts";
import type { Member } from "../../analysis/etcd/quorum.ts";
import {
  EndpointHealths,
  EndpointStatuses,
  MemberList,
  memberNames,
  statusFacts,
  type EtcdEndpointStatus,
  type ListedMember,
} from "../etcd/output.ts";
import { checked, fileProblem, isObject, type Source } from "./check.ts";
import type { Document } from "./documents.ts";
import type { Located, Place } from "./place.ts";

const SOURCE: Source = {
  rule: "what etcdctl 3.4 or later prints with -w json",
  repair: "save it again: etcdctl member list -w json, and etcdctl endpoint status --cluster -w json",
};

export class EtcdFiles {
  readonly #problems: Located[];
  #list: { readonly members: readonly ListedMember[]; readonly place: Place } | null = null;
  readonly #statuses = new Map<string, EtcdEndpointStatus>();
  readonly #healths = new Map<string, boolean>();
  /** Kinds, such as NOSPACE, by the id of the member that raised them; of any where `endpoint health` alone tells. */
  readonly #alarms = new Map<string, string>();

  constructor(problems: Located[]) {
    this.#problems = problems;
  }

  /** False: it is nothing of etcd's. */
  add({ place, value }: Document): boolean {
    if (isObject(value) && "members" in value && "header" in value) {
      const list = checked(MemberList, value, place, SOURCE, this.#problems);
      if (list !== null) this.#list = { members: list.members, place };
      return true;
    }
    const first: unknown = Array.isArray(value) ? value[0] : undefined;
    if (!isObject(first)) return false;
    if ("Endpoint" in first && "Status" in first) {
      const statuses = checked(EndpointStatuses, value, place, SOURCE, this.#problems) ?? [];
      for (const one of statusFacts(statuses)) {
        this.#statuses.set(one.endpoint, one);
        // Every member tells the alarms of all.
        for (const error of one.errors) {
          const [, id = "", kind = ""] = ALARM.exec(error) ?? [];
          if (kind !== "") this.#alarms.set(BigInt(id).toString(16), kind);
        }
      }
      return true;
    }
    if ("endpoint" in first && "health" in first) {
      const healths = checked(EndpointHealths, value, place, SOURCE, this.#problems) ?? [];
      for (const { endpoint, health, error = "" } of healths) {
        const alarm = ACTIVE_ALARM.exec(error)?.[1];
        if (alarm !== undefined) this.#alarms.set("", alarm);
        this.#healths.set(plain(endpoint), health || alarm !== undefined);
      }
      return true;
    }
    return false;
  }

  /** Undefined: no file has them. */
  get endpoints(): readonly EtcdMemberFacts[] | undefined {
    return this.#statuses.size === 0 ? undefined : [...this.#statuses.values()];
  }

  /** Undefined where something of a member is in no file: who counts votes must not guess. */
  members(): readonly Member[] | undefined {
    if (this.#list === null) return undefined;
    const { members, place } = this.#list;
    const unknown: string[] = [];
    const names = memberNames(members);
    const told = members.some(({ id }) => this.#alarms.has(id));
    const known = members.map((one): Member => {
      const name = names.get(one.id) ?? one.id;
      const alarm = this.#alarms.get(told ? one.id : "");
      const status = [...this.#statuses.values()].find(({ memberId }) => memberId === one.id);
      const started = one.name !== "";
      const healthy = started ? this.#healthOf(one, status) : false;
      const learner = one.isLearner ?? status?.isLearner;
      if (healthy === undefined || learner === undefined) unknown.push(name);
      return {
        id: one.id,
        name,
        learner: learner ?? false,
        started,
        healthy: healthy ?? false,
        ...(alarm === undefined ? {} : { alarm }),
      };
    });
    if (unknown.length === 0) return known;
    this.#problems.push({
      ...fileProblem(place, `nothing says how ${unknown.join(", ")} ${unknown.length === 1 ? "is" : "are"}`, {
        rule: "a member that is not known to be healthy, or to be a voter, is not counted as one",
        repair:
          "give these too: etcdctl endpoint health --cluster -w json, which lists the silent ones, and etcdctl endpoint status --cluster -w json",
      }),
      code: "FILE-INCOMPLETE",
      severity: "warn",
    });
    return undefined;
  }

  #healthOf(member: ListedMember, status: EtcdEndpointStatus | undefined): boolean | undefined {
    const told = (member.clientURLs ?? []).flatMap((url) => this.#healths.get(plain(url)) ?? []);
    if (told.length > 0) return told.some(Boolean);
    return status === undefined ? undefined : status.errors.every((error) => ALARM.test(error));
  }
}

/** A member with an alarm votes all the same. Source: etcdserverpb, AlarmMember; etcdctl, ep_command.go. */
const ALARM = /memberID:(\d+) alarm:(\w+)/;
const ACTIVE_ALARM = /^Active Alarm\(s\): *(\w+)/;

const plain = (endpoint: string): string => endpoint.replace(/^https?:\/\//, "").replace(/\/$/, "");
