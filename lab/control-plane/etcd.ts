/**
 * etcd as the lab's machines talk to it: its JSON gateway (etcd docs, "Why gRPC gateway"), so that no program has to be
 * started for a question. Ids are decimal texts there: JavaScript's numbers would round them.
 */
import { readFile } from "node:fs/promises";
import { Agent } from "node:https";
import { exchange, field, list, text, type Json } from "../cluster/api.ts";
import { LabError, messageOf } from "../cluster/errors.ts";
import type { Layout } from "../cluster/layout.ts";
import { pkiOf } from "../cluster/pki.ts";

export interface EtcdMember {
  readonly id: string;
  /** Empty: added, and never started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

export interface KeyValue {
  readonly key: string;
  readonly createRevision: string;
  readonly modRevision: string;
  /** Base64. */
  readonly value: string;
}

const PAGE = 500;

export class Etcd {
  readonly #agent: Agent;

  private constructor(agent: Agent) {
    this.#agent = agent;
  }

  static async open(layout: Layout): Promise<Etcd> {
    const pki = pkiOf(layout);
    const [ca, cert, key] = await Promise.all([
      readFile(pki.etcdCa.cert, "utf8"),
      readFile(pki.etcdClient.cert, "utf8"),
      readFile(pki.etcdClient.key, "utf8"),
    ]);
    return new Etcd(new Agent({ ca, cert, key, keepAlive: true }));
  }

  close(): void {
    this.#agent.destroy();
  }

  /** Whether this member serves with its cluster: `/health` reads by quorum (etcdhttp/health.go). */
  async healthy(url: string, timeoutMs = 2_000): Promise<boolean> {
    try {
      return (await exchange(`${url}/health`, { agent: this.#agent, timeoutMs })).status === 200;
    } catch {
      return false;
    }
  }

  async members(url: string): Promise<EtcdMember[]> {
    return list(await this.#post(url, "cluster/member/list", {}), "members").map(memberOf);
  }

  async status(
    url: string,
  ): Promise<{ readonly id: string; readonly leader: string; readonly raftIndex: number }> {
    const status = await this.#post(url, "maintenance/status", {});
    return {
      id: text(status, "header", "member_id") ?? "",
      leader: text(status, "leader") ?? "0",
      raftIndex: Number(text(status, "raftIndex") ?? 0),
    };
  }

  /** All that a member says of itself, as the gateway has it (`rpc.proto`, StatusResponse). */
  report(url: string): Promise<Json> {
    return this.#post(url, "maintenance/status", {});
  }

  /** Of a member that has moved to another address. */
  async update(url: string, id: string, peerUrl: string): Promise<void> {
    await this.#post(url, "cluster/member/update", { ID: id, peerURLs: [peerUrl] });
  }

  async addLearner(url: string, peerUrl: string): Promise<EtcdMember> {
    const added = await this.#post(url, "cluster/member/add", { peerURLs: [peerUrl], isLearner: true });
    return memberOf(field(added, "member") ?? null);
  }

  async promote(url: string, id: string): Promise<void> {
    await this.#post(url, "cluster/member/promote", { ID: id });
  }

  async remove(url: string, id: string): Promise<void> {
    await this.#post(url, "cluster/member/remove", { ID: id });
  }

  /** @param url  of the leader itself */
  async moveLeader(url: string, to: string): Promise<void> {
    await this.#post(url, "maintenance/transfer-leadership", { targetID: to });
  }

  async put(url: string, key: string, value: string): Promise<void> {
    await this.#post(url, "kv/put", { key: base64(key), value: base64(value) });
  }

  /** Every key at one revision, in order, page by page. */
  async *keys(url: string): AsyncGenerator<KeyValue> {
    let from = "\0";
    let revision: string | undefined;
    for (;;) {
      const answer = await this.#post(url, "kv/range", {
        key: base64(from),
        range_end: base64("\0"),
        limit: PAGE,
        ...(revision === undefined ? {} : { revision }),
      });
      revision ??= text(answer, "header", "revision");
      const found = list(answer, "kvs").map(keyValueOf);
      yield* found;
      const last = found.at(-1);
      if (last === undefined || field(answer, "more") !== true) return;
      from = `${last.key}\0`;
    }
  }

  async #post(url: string, path: string, body: Json): Promise<Json> {
    const options = { method: "POST", body: JSON.stringify(body), agent: this.#agent };
    const answer = await exchange(`${url}/v3/${path}`, options);
    if (answer.status !== 200) throw new EtcdError(path, answer.text);
    return JSON.parse(answer.text) as Json;
  }
}

/** etcd's own refusal: `etcdserver: can only promote a learner member which is in sync with leader`. */
export class EtcdError extends LabError {
  constructor(path: string, said: string) {
    super(`etcd refused ${path}: ${reasonIn(said)}`);
  }
}

function reasonIn(said: string): string {
  try {
    return text(JSON.parse(said) as Json, "message") ?? said;
  } catch (error) {
    return said === "" ? messageOf(error) : said;
  }
}

const base64 = (key: string): string => Buffer.from(key, "utf8").toString("base64");

function keyValueOf(json: Json): KeyValue {
  return {
    key: Buffer.from(text(json, "key") ?? "", "base64").toString("utf8"),
    createRevision: text(json, "create_revision") ?? "",
    modRevision: text(json, "mod_revision") ?? "",
    value: text(json, "value") ?? "",
  };
}

function memberOf(json: Json): EtcdMember {
  const urls = (name: string): string[] =>
    list(json, name).flatMap((one) => (typeof one === "string" ? [one] : []));
  return {
    id: text(json, "ID") ?? "",
    name: text(json, "name") ?? "",
    peerUrls: urls("peerURLs"),
    clientUrls: urls("clientURLs"),
    // Left out where it is false.
    isLearner: field(json, "isLearner") === true,
  };
}
