/** Reads etcd's members from etcdctl's output: the member list, joined with each endpoint's status and health. */
import type { EtcdMemberFacts, Member } from "../../analysis/etcd/facts.ts";
import { commandFor } from "../../analysis/parts.ts";
import { plainEndpoint } from "../../analysis/support/hosts.ts";
import { isObject } from "../../analysis/support/json.ts";
import {
  EndpointHealths,
  EndpointStatuses,
  MemberList,
  memberNames,
  statusFacts,
  type EtcdEndpointStatus,
  type ListedMember,
} from "../etcd/output.ts";
import { validated, FILE_INCOMPLETE, fileProblem, type Format } from "./validate.ts";
import type { Document } from "./documents.ts";
import type { Located, FileLocation } from "./location.ts";

const FORMAT: Format = {
  rule: "the file must be the output of etcdctl 3.4 or later with -w json",
  repair: `save it again: ${commandFor("members")}`,
};

export class EtcdFiles {
  readonly #problems: Located[];
  #list: { readonly members: readonly ListedMember[]; readonly location: FileLocation } | null = null;
  readonly #statuses = new Map<string, EtcdEndpointStatus>();
  readonly #healths = new Map<string, boolean>();
  /** Alarms such as NOSPACE, by the id of the member that raised them. The id is empty if only `endpoint health` reports it. */
  readonly #alarms = new Map<string, string>();

  constructor(problems: Located[]) {
    this.#problems = problems;
  }

  /** Returns false if the document is not etcdctl output. */
  add({ location, value }: Document): boolean {
    if (isObject(value) && "members" in value && "header" in value) {
      const list = validated(MemberList, value, location, FORMAT, this.#problems);
      if (list !== null) this.#list = { members: list.members, location };
      return true;
    }
    const first: unknown = Array.isArray(value) ? value[0] : undefined;
    if (!isObject(first)) return false;
    if ("Endpoint" in first && "Status" in first) {
      const statuses = validated(EndpointStatuses, value, location, FORMAT, this.#problems) ?? [];
      for (const one of statusFacts(statuses)) {
        this.#statuses.set(one.endpoint, one);
        // Each member reports the alarms of all members.
        for (const error of one.errors) {
          const [, id = "", kind = ""] = ALARM.exec(error) ?? [];
          if (kind !== "") this.#alarms.set(BigInt(id).toString(16), kind);
        }
      }
      return true;
    }
    if ("endpoint" in first && "health" in first) {
      const healths = validated(EndpointHealths, value, location, FORMAT, this.#problems) ?? [];
      for (const { endpoint, health, error = "" } of healths) {
        const alarm = ACTIVE_ALARM.exec(error)?.[1];
        if (alarm !== undefined) this.#alarms.set("", alarm);
        this.#healths.set(plainEndpoint(endpoint), health || alarm !== undefined);
      }
      return true;
    }
    return false;
  }

  /** Undefined if no file has an endpoint's status. */
  get endpoints(): readonly EtcdMemberFacts[] | undefined {
    return this.#statuses.size === 0 ? undefined : [...this.#statuses.values()];
  }

  /** Undefined if any member's health or role is unknown, because votes must not be guessed. */
  members(): readonly Member[] | undefined {
    if (this.#list === null) return undefined;
    const { members, location } = this.#list;
    const unknown: string[] = [];
    const names = memberNames(members);
    const alarmsHaveIds = members.some(({ id }) => this.#alarms.has(id));
    const known = members.map((one): Member => {
      const name = names.get(one.id) ?? one.id;
      const alarm = this.#alarms.get(alarmsHaveIds ? one.id : "");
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
    const message = `no file shows the health or role of ${unknown.join(", ")}, so votes are not counted`;
    const repair = `add the output of etcdctl endpoint health --cluster -w json, which also lists unreachable members, and of ${commandFor("etcd")}`;
    this.#problems.push(fileProblem(FILE_INCOMPLETE, location, message, { severity: "warn", repair }));
    return undefined;
  }

  #healthOf(member: ListedMember, status: EtcdEndpointStatus | undefined): boolean | undefined {
    const reported = (member.clientURLs ?? []).flatMap((url) => this.#healths.get(plainEndpoint(url)) ?? []);
    if (reported.length > 0) return reported.some(Boolean);
    return status === undefined ? undefined : status.errors.every((error) => ALARM.test(error));
  }
}

/** A member with an alarm still votes. Source: etcdserverpb, AlarmMember; etcdctl, ep_command.go. */
const ALARM = /memberID:(\d+) alarm:(\w+)/;
const ACTIVE_ALARM = /^Active Alarm\(s\): *(\w+)/;
