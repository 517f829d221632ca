/** etcd by its own tools, `etcdctl` and `etcdutl`, with the addresses and certificates of the config. */
import { endpointsNow } from "../../analysis/etcd/urls.ts";
import type { World } from "../../analysis/world.ts";
import type { Member } from "../../analysis/etcd/quorum.ts";
import { AwsAccess } from "../aws/access.ts";
import { openAws, type AwsSide } from "../aws/side.ts";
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
import { TalosAccess, Talosctl } from "../talos/talosctl.ts";
import { z } from "zod";

export const EtcdAccess = z.strictObject({
  endpoints: z.array(z.string()).min(1),
  cacert: z.string().optional(),
  cert: z.string().optional(),
  key: z.string().optional(),
  /**
   * Members whose machines come and go: each is the running instance of an Auto Scaling group, and reached at its private
   * address at the moment of asking. `endpoints` that are names are kept instead: a name follows its member by itself.
   */
  members: z
    .strictObject({
      aws: AwsAccess,
      /** One a member. */
      groups: z.array(z.string()).min(1),
      scheme: z.enum(["http", "https"]),
      port: z.number().int().min(1).max(65_535),
    })
    .optional(),
  /** Members on Talos machines, reached by `talosctl`; `endpoints` are the machines' addresses then. */
  talos: TalosAccess.optional(),
});
export type EtcdAccess = z.output<typeof EtcdAccess>;

export interface EtcdToolOptions extends Omit<ProcessOptions, "timeoutSeconds"> {
  /** For who has it open already. Default: opened for each look. */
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

  /** Where the members are now. Throws AwsError where that cannot be asked, Error where none of their machines runs. */
  async endpoints(): Promise<readonly string[]> {
    const { endpoints, members } = this.#access;
    if (members === undefined) return endpoints;
    const running = (await this.#instances(members.aws)).filter(({ state }) => state === "running");
    const groups = members.groups.map((group) => ({
      group,
      addresses: running.filter((one) => one.group === group).map(({ privateIp }) => privateIp),
    }));
    const now = endpointsNow({ ...members, endpoints, groups });
    if (now.length === 0) throw new Error(`no instance runs in the groups ${members.groups.join(", ")}`);
    return now;
  }

  /** Runs etcdctl against the given endpoints (default: all). Throws with its output when it fails. */
  async ctl(args: readonly string[], endpoints?: readonly string[]): Promise<string> {
    const { cacert, cert, key } = this.#access;
    return await this.#run([
      "etcdctl",
      `--endpoints=${(endpoints ?? (await this.endpoints())).join(",")}`,
      ...(cacert === undefined ? [] : [`--cacert=${expandHome(cacert)}`]),
      ...(cert === undefined ? [] : [`--cert=${expandHome(cert)}`]),
      ...(key === undefined ? [] : [`--key=${expandHome(key)}`]),
      ...args,
    ]);
  }

  /** Runs etcdutl, which works on files alone. */
  async utl(args: readonly string[]): Promise<string> {
    return await this.#run(["etcdutl", ...args]);
  }

  /** Of etcdutl; null where it does not say. */
  async utlVersion(): Promise<string | null> {
    return /^etcdutl version: (\S+)/m.exec(await this.utl(["version"]))?.[1] ?? null;
  }

  /** Of every endpoint that answers; each is asked by itself, so that a dead one hides no other. */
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

  /** A snapshot of one member into a file. */
  async save(file: string, endpoint: string): Promise<void> {
    if (this.#talos === undefined) await this.ctl(["snapshot", "save", file], [endpoint]);
    else await this.#talos.run(["etcd", "snapshot", file], endpoint, LIMIT_SECONDS);
  }

  /** As etcd lists them, asked at endpoints that answer: it takes a leader to say. */
  async list(endpoints?: readonly string[]): Promise<readonly ListedMember[]> {
    if (this.#talos !== undefined)
      return await membersByTalos(this.#talos, endpoints ?? (await this.endpoints()));
    const text = await this.ctl(["member", "list", "-w", "json"], endpoints);
    return MemberList.parse(JSON.parse(hexIds(text))).members;
  }

  /** The list, with what each says of itself. */
  async members(status: readonly EtcdEndpointStatus[]): Promise<readonly Member[]> {
    return memberFacts(await this.list(status.map(({ endpoint }) => endpoint)), status);
  }

  /** @param endpoint  the leader's own: no other can hand over */
  async moveLeader(endpoint: string, to: string): Promise<void> {
    await this.ctl(["move-leader", to], [endpoint]);
  }

  /** Has all members reach one of them at other URLs from now on. */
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
      const said = [result.stderr, result.stdout].filter((text) => text !== "").join("\n");
      throw new Error(
        `${argv[0] ?? ""} ${argv
          .filter((one) => !one.startsWith("--"))
          .slice(1)
          .join(" ")} failed (exit ${result.code}): ${said}`,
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

/** No endpoint answers: judged as all of them silent, which the conditions say better than an error would. */
export async function readEtcd(
  tool: Pick<EtcdTool, "status" | "members">,
  withMembers: boolean,
): Promise<Pick<World, "etcd" | "members">> {
  const silent = (error: unknown): never[] => {
    // AWS, which says where the members are, is away: that is no word on them.
    if (error instanceof ConnectError) throw error;
    return [];
  };
  const etcd = await tool.status().catch(silent);
  if (!withMembers) return { etcd };
  return { etcd, members: etcd.length === 0 ? [] : await tool.members(etcd).catch(silent) };
}
