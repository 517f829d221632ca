/** Parses the output of `etcdctl -w json`. Ids are hexadecimal, as in etcd's tables. */
import { z } from "zod";
import type { Member } from "../../analysis/etcd/facts.ts";

/** Turns long numbers into strings such as `0x8e9e05c52164694d`, because JSON.parse would round unsigned 64-bit ids. */
export function hexIds(json: string): string {
  return json.replace(
    /([:[,]\s*)(\d{16,})(?=\s*[,}\]])/g,
    (_, before: string, id: string) => `${before}"0x${BigInt(id).toString(16)}"`,
  );
}

/** A small id stays a number. `--hex` prints ids without `0x`. */
const PrintedId = z.union([z.string().regex(/^(0x)?[0-9a-f]{1,16}$/), z.int().nonnegative()]);
const plainId = (id: z.output<typeof PrintedId>): string =>
  typeof id === "number" ? id.toString(16) : id.replace(/^0x/, "");
const Id = PrintedId.transform(plainId);

/** `etcdctl endpoint status`, with or without `--cluster`. It omits endpoints that do not answer. */
export const EndpointStatuses = z.array(
  z.object({
    Endpoint: z.string(),
    Status: z.object({
      header: z.object({ cluster_id: Id, member_id: Id, revision: z.number().default(0) }),
      version: z.string(),
      dbSize: z.number(),
      leader: Id.optional(),
      raftIndex: z.number().default(0),
      isLearner: z.boolean().default(false),
      errors: z.array(z.string()).nullish(),
    }),
  }),
);

export interface EtcdEndpointStatus {
  readonly endpoint: string;
  readonly clusterId: string;
  readonly memberId: string;
  readonly version: string;
  readonly dbSize: number;
  readonly revision: number;
  readonly raftIndex: number;
  readonly isLeader: boolean;
  readonly isLearner: boolean;
  readonly errors: readonly string[];
}

export const statusFacts = (statuses: z.output<typeof EndpointStatuses>): EtcdEndpointStatus[] =>
  statuses.map(({ Endpoint, Status }) => ({
    endpoint: Endpoint,
    clusterId: Status.header.cluster_id,
    memberId: Status.header.member_id,
    version: Status.version,
    dbSize: Status.dbSize,
    revision: Status.header.revision,
    raftIndex: Status.raftIndex,
    isLeader: Status.leader === Status.header.member_id,
    isLearner: Status.isLearner,
    errors: Status.errors ?? [],
  }));

/** Throws if the text is malformed. */
export const parseEndpointStatus = (text: string): EtcdEndpointStatus[] =>
  statusFacts(EndpointStatuses.parse(JSON.parse(hexIds(text))));

/** `etcdctl member list`. */
export const MemberList = z.object({
  header: z.object({ cluster_id: Id }),
  members: z.array(
    z
      .object({
        ID: PrintedId,
        /** Empty if the member was added but has never started. */
        name: z.string().default(""),
        peerURLs: z.array(z.string()).default([]),
        clientURLs: z.array(z.string()).nullish(),
        isLearner: z.boolean().optional(),
      })
      .transform(({ ID, isLearner, ...member }) => ({
        ...member,
        id: plainId(ID),
        // etcdctl omits the field if it is false, and always with `--hex` (etcdctl, printer_json.go).
        isLearner: isLearner ?? (typeof ID === "string" && !ID.startsWith("0x") ? undefined : false),
      })),
  ),
});

export type ListedMember = z.output<typeof MemberList>["members"][number];

/** A member that has never started has no name, so its host is shown instead. */
function memberName({ id, name, peerURLs }: ListedMember): string {
  if (name !== "") return name;
  const [peer = ""] = peerURLs;
  return URL.canParse(peer) ? new URL(peer).hostname : id;
}

/**
 * Maps ids to unique display names. etcd's names can repeat: without `--name` every member is `default`, and a rebuilt
 * machine reuses its old name.
 */
export function memberNames(members: readonly ListedMember[]): ReadonlyMap<string, string> {
  const names = members.map(memberName);
  return new Map(
    members.map(({ id }, index) => {
      const name = names[index] ?? id;
      return [id, names.indexOf(name) === names.lastIndexOf(name) ? name : `${name} (${id})`];
    }),
  );
}

/** @param statuses  from every endpoint that answered; a member without a status is unhealthy */
export const memberFacts = (
  members: readonly ListedMember[],
  statuses: readonly EtcdEndpointStatus[],
): Member[] => {
  const names = memberNames(members);
  return members.map((member) => {
    const status = statuses.find(({ memberId }) => memberId === member.id);
    return {
      id: member.id,
      name: names.get(member.id) ?? member.id,
      learner: member.isLearner ?? status?.isLearner ?? false,
      started: member.name !== "",
      healthy: status?.errors.length === 0,
    };
  });
};

/** `etcdctl endpoint health`, which also lists endpoints that do not answer. */
export const EndpointHealths = z.array(
  z.object({ endpoint: z.string(), health: z.boolean(), error: z.string().optional() }),
);
