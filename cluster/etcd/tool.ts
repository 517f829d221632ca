/** Runs `etcdctl` and `etcdutl` with the configured endpoints and certificates. */
import { currentEndpoints } from "../../analysis/etcd/urls.ts";
import type { World } from "../../analysis/world.ts";
import type { Member, OtherEtcdFacts } from "../../analysis/etcd/facts.ts";
import { AwsAccess } from "../aws/access.ts";
import { openAws } from "../aws/open.ts";
import type { AwsSide } from "../aws/side.ts";
import { ConnectError, expandHome } from "../connect.ts";
import {
  hexIds,
  memberFacts,
  MemberList,
  parseEndpointStatus,
  type EtcdEndpointStatus,
  type ListedMember,
} from "./output.ts";
import { runProcess, type ProcessOptions } from "../process.ts";
import { membersByTalos, statusByTalos } from "./by-talos.ts";
import { viaLoopback } from "./relay.ts";
import { TalosAccess, Talosctl } from "../talos/talosctl.ts";
import { z } from "zod";

export const EtcdAccess = z.strictObject({
  endpoints: z.array(z.string()).min(1),
  cacert: z.string().optional(),
  cert: z.string().optional(),
  key: z.string().optional(),
  /**
   * Set if the members' machines get replaced. Each member is reached at the current private address of its Auto Scaling
   * group's running instance. `endpoints` that are DNS names are kept instead, because a name follows its member.
   */
  members: z
    .strictObject({
      aws: AwsAccess,
      /** One Auto Scaling group for each member. */
      groups: z.array(z.string()).min(1),
      scheme: z.enum(["http", "https"]),
      port: z.number().int().min(1).max(65_535),
    })
    .optional(),
  /** Set if the members' certificates name 127.0.0.1 but not their addresses. */
  viaLoopback: z.boolean().optional(),
  /** Set if the members are reached through `talosctl`. `endpoints` are then the machines' addresses. */
  talos: TalosAccess.optional(),
});
export type EtcdAccess = z.output<typeof EtcdAccess>;

export interface EtcdToolOptions extends Omit<ProcessOptions, "timeoutSeconds"> {
  /** An open connection to reuse. By default each lookup opens a new one. */
  readonly aws?: Pick<AwsSide, "instances">;
}

const LIMIT_SECONDS = 300;

export class EtcdTool {
  readonly #access: EtcdAccess;
  readonly #options: EtcdToolOptions;
  readonly #talos: Talosctl | undefined;

  constructor(access: EtcdAccess, options: EtcdToolOptions) {
    this.#access = access;
    this.#options = options;
    this.#talos = access.talos === undefined ? undefined : new Talosctl(access.talos, options);
  }

  /** The members' current endpoints. Throws AwsError if the lookup fails, and Error if no instance is running. */
  async endpoints(): Promise<readonly string[]> {
    const { endpoints, members } = this.#access;
    if (members === undefined) return endpoints;
    const running = (await this.#instances(members.aws)).filter(({ state }) => state === "running");
    const groups = members.groups.map((group) => ({
      group,
      addresses: running.filter((one) => one.group === group).map(({ privateIp }) => privateIp),
    }));
    const now = currentEndpoints({ ...members, endpoints, groups });
    if (now.length === 0)
      throw new Error(`no instance is running in the Auto Scaling groups ${members.groups.join(", ")}`);
    return now;
  }

  /** Runs etcdctl against the given endpoints (default: all). Throws with its output when it fails. */
  async ctl(args: readonly string[], endpoints?: readonly string[]): Promise<string> {
    const { cacert, cert, key } = this.#access;
    const run = (urls: readonly string[]) =>
      this.#run([
        "etcdctl",
        `--endpoints=${urls.join(",")}`,
        ...(cacert === undefined ? [] : [`--cacert=${expandHome(cacert)}`]),
        ...(cert === undefined ? [] : [`--cert=${expandHome(cert)}`]),
        ...(key === undefined ? [] : [`--key=${expandHome(key)}`]),
        ...args,
      ]);
    const urls = endpoints ?? (await this.endpoints());
    return await (this.#access.viaLoopback === true ? viaLoopback(urls, run) : run(urls));
  }

  /** Runs etcdutl, which works only on files. */
  async utl(args: readonly string[]): Promise<string> {
    return await this.#run(["etcdutl", ...args]);
  }

  /** Returns null if etcdutl prints no version. */
  async utlVersion(): Promise<string | null> {
    return /^etcdutl version: (\S+)/m.exec(await this.utl(["version"]))?.[1] ?? null;
  }

  /** The status of every endpoint that answers. Each is queried separately, so that a dead one does not hide the others. */
  async status(): Promise<EtcdEndpointStatus[]> {
    if (this.#talos !== undefined) return await statusByTalos(this.#talos, await this.endpoints());
    const answers = await Promise.allSettled(
      (await this.endpoints()).map((endpoint) => this.ctl(["endpoint", "status", "-w", "json"], [endpoint])),
    );
    const texts = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
    const failed = answers.find((answer) => answer.status === "rejected");
    if (texts.length === 0 && failed !== undefined) throw failed.reason;
    return texts.flatMap((text) => parseEndpointStatus(text));
  }

  /** Saves a snapshot of one member. */
  async save(file: string, endpoint: string): Promise<void> {
    if (this.#talos === undefined) await this.ctl(["snapshot", "save", file], [endpoint]);
    else await this.#talos.run(["etcd", "snapshot", file], endpoint, LIMIT_SECONDS);
  }

  /** Lists the members. This needs a leader, and endpoints that answer. */
  async list(endpoints?: readonly string[]): Promise<readonly ListedMember[]> {
    if (this.#talos !== undefined)
      return await membersByTalos(this.#talos, endpoints ?? (await this.endpoints()));
    const text = await this.ctl(["member", "list", "-w", "json"], endpoints);
    return MemberList.parse(JSON.parse(hexIds(text))).members;
  }

  /** Combines the member list with each member's status. */
  async members(status: readonly EtcdEndpointStatus[]): Promise<readonly Member[]> {
    return memberFacts(await this.list(status.map(({ endpoint }) => endpoint)), status);
  }

  /** @param endpoint  the leader's endpoint, because only the leader can transfer leadership */
  async moveLeader(endpoint: string, to: string): Promise<void> {
    await this.ctl(["move-leader", to], [endpoint]);
  }

  /** Changes the URLs at which the other members reach this one. */
  async movePeer(id: string, urls: readonly string[], endpoints: readonly string[]): Promise<void> {
    await this.ctl(["member", "update", id, `--peer-urls=${urls.join(",")}`], endpoints);
  }

  async #instances(access: AwsAccess): ReturnType<AwsSide["instances"]> {
    const { aws, signal } = this.#options;
    if (aws !== undefined) return await aws.instances();
    const opened = await openAws(access, signal);
    try {
      return await opened.instances();
    } finally {
      opened.close();
    }
  }

  async #run(argv: readonly string[]): Promise<string> {
    const env = { ...this.#options.env, ...unsetShadowed(argv) };
    const result = await runProcess(argv, { ...this.#options, env, timeoutSeconds: LIMIT_SECONDS });
    if (result.code !== 0) {
      const output = [result.stderr, result.stdout].filter((text) => text !== "").join("\n");
      throw new Error(
        `${argv[0] ?? ""} ${argv
          .filter((one) => !one.startsWith("--"))
          .slice(1)
          .join(" ")} failed (exit ${result.code}): ${output}`,
      );
    }
    return result.stdout;
  }
}

/** etcdctl exits if a flag is also set by its variable, such as ETCDCTL_ENDPOINTS (etcd, pkg/flags/flag.go, `verifyEnv`). */
function unsetShadowed(argv: readonly string[]): Record<string, undefined> {
  const flags = argv.flatMap((part) =>
    part === "-w" ? "write-out" : (/^--([a-z-]+)/.exec(part)?.[1] ?? []),
  );
  return Object.fromEntries(
    flags.map((flag) => [`ETCDCTL_${flag.toUpperCase().replaceAll("-", "_")}`, undefined]),
  );
}

/** Returns empty lists if no endpoint answers, because the conditions explain that better than an error would. */
export async function readEtcd(
  tool: Pick<EtcdTool, "status" | "members">,
  withMembers: boolean,
): Promise<Pick<World, "etcd" | "members">> {
  const noAnswers = (error: unknown): never[] => {
    // A failed address lookup in AWS says nothing about the members' health.
    if (error instanceof ConnectError) throw error;
    return [];
  };
  const etcd = await tool.status().catch(noAnswers);
  if (!withMembers) return { etcd };
  return { etcd, members: etcd.length === 0 ? [] : await tool.members(etcd).catch(noAnswers) };
}

/** The other etcd clusters on the same machines, by name. */
export const OtherEtcdAccess = z.record(z.string(), EtcdAccess);

export async function readOtherEtcd(
  clusters: Readonly<Record<string, EtcdAccess>>,
  signal: AbortSignal,
): Promise<Record<string, OtherEtcdFacts>> {
  const reading = Object.entries(clusters).map(
    async ([name, access]) => [name, await readEtcd(new EtcdTool(access, { signal }), true)] as const,
  );
  return Object.fromEntries(await Promise.all(reading));
}
