/** A stack whose `up` was killed, and the AWS that it had been working in: both in memory, as far as a recovery sees them. */
import { readState } from "../../analysis/recovery/state.ts";
import type { ImportFile } from "../../analysis/recovery/import-file.ts";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import type { StackEngine } from "../../cluster/pulumi.ts";
import { recover, type Outcome, type RecoverOptions } from "../../commands/recover/recover.ts";

export const VPC = "aws:ec2/vpc:Vpc";
export const TEMPLATE = "aws:ec2/launchTemplate:LaunchTemplate";
export const COMMAND = "command:local:Command";
const COMPONENT = "cluster-migration:aws:Network";

export const urnOf = (type: string, name: string): string =>
  `urn:pulumi:prod::cluster-migration::${COMPONENT}$${type}::${name}`;
export const PARENT = `urn:pulumi:prod::cluster-migration::${COMPONENT}::network`;
export const PROVIDER = "urn:pulumi:prod::cluster-migration::pulumi:providers:aws::aws";

export interface Wire {
  readonly urn: string;
  readonly type: string;
  readonly custom: boolean;
  readonly id?: string;
  readonly delete?: boolean;
  readonly pendingReplacement?: boolean;
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly parent?: string;
  readonly provider?: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
}

export const wire = (type: string, name: string, more: Partial<Wire> = {}): Wire => ({
  urn: urnOf(type, name),
  type,
  custom: true,
  parent: PARENT,
  provider: `${PROVIDER}::0e1d7f3c`,
  ...more,
});

const BASE: readonly Wire[] = [
  { urn: PROVIDER, type: "pulumi:providers:aws", custom: true, id: "0e1d7f3c" },
  { urn: PARENT, type: COMPONENT, custom: false },
];

interface Exported {
  readonly version: number;
  readonly deployment: {
    readonly resources: readonly Wire[];
    readonly pending_operations?: readonly { readonly type: string; readonly resource: Wire }[];
  };
}

/** Does what the engine's own source says: deploy/import.go, cmd/pulumi/stack/io.go (SaveSnapshot). */
export class FakeEngine implements StackEngine {
  state: Exported;
  /** What was asked of it, in order. */
  readonly log: string[] = [];
  readonly #files: ReadonlyMap<string, string>;

  constructor(resources: readonly Wire[], creating: readonly Wire[], files: ReadonlyMap<string, string>) {
    this.#files = files;
    this.state = {
      version: 3,
      deployment: {
        resources: [...BASE, ...resources],
        pending_operations: creating.map((resource) => ({ type: "creating", resource })),
      },
    };
  }

  get resources(): readonly Wire[] {
    return this.state.deployment.resources;
  }

  exported(): Promise<string> {
    return Promise.resolve(JSON.stringify(this.state));
  }

  config(): ReturnType<StackEngine["config"]> {
    return Promise.reject(new Error("a recovery has its config before it begins"));
  }

  importResources(file: string): Promise<void> {
    this.log.push("take");
    const { nameTable, resources } = JSON.parse(this.#files.get(file) ?? "") as ImportFile;
    const taken = resources.map(({ type, logicalName, id, parent = "", provider = "" }): Wire => {
      const known = [nameTable[parent], nameTable[provider]].map((urn) =>
        this.resources.find((one) => one.urn === urn),
      );
      if (known.includes(undefined)) throw new Error(`unknown parent or provider of ${logicalName}`);
      const made = wire(type, logicalName, { id });
      if (this.resources.some(({ urn }) => urn === made.urn)) throw new Error(`${made.urn} already exists`);
      return made;
    });
    const { deployment } = this.state;
    this.state = {
      ...this.state,
      deployment: { ...deployment, resources: [...deployment.resources, ...taken] },
    };
    return Promise.resolve();
  }

  replace(file: string): Promise<void> {
    this.log.push("replace");
    const { pending_operations: _, ...deployment } = (JSON.parse(this.#files.get(file) ?? "") as Exported)
      .deployment;
    this.state = { version: 3, deployment };
    return Promise.resolve();
  }

  refresh(urns: readonly string[]): Promise<void> {
    this.log.push(`refresh ${urns.join(" ")}`);
    return Promise.resolve();
  }
}

export interface Stage {
  readonly engine: FakeEngine;
  readonly lines: readonly string[];
  /** Names of the creates that were looked for, call by call. */
  readonly looks: readonly (readonly string[])[];
  readonly files: ReadonlyMap<string, string>;
  /** First rules of security groups. */
  readonly dropped: readonly string[];
  readonly run: (more?: Partial<Pick<RecoverOptions, "userAnswers" | "agreed" | "wait">>) => Promise<Outcome>;
}

/** @param aws  of each type what is there */
export function stage(
  resources: readonly Wire[],
  creating: readonly Wire[],
  aws: (type: string, name: string) => readonly Candidate[] | string,
): Stage {
  const files = new Map<string, string>();
  const engine = new FakeEngine(resources, creating, files);
  const lines: string[] = [];
  const looks: string[][] = [];
  const dropped: string[] = [];
  return {
    dropped,
    engine,
    lines,
    looks,
    files,
    run: (more = {}) =>
      recover({
        engine,
        find: (creates) => {
          looks.push(creates.map(({ name }) => name));
          return Promise.resolve(new Map(creates.map(({ urn, type, name }) => [urn, aws(type, name)])));
        },
        revokeDefaultEgress: (rules) => {
          dropped.push(...rules.map(({ ruleId }) => ruleId));
          return Promise.resolve();
        },
        wait: () => Promise.resolve(),
        agreed: () => Promise.resolve(true),
        keep: (name, text) => {
          files.set(name, text);
          return Promise.resolve(name);
        },
        say: (line) => lines.push(line),
        userAnswers: new Map(),
        ...more,
      }),
  };
}

export const pendingNames = (engine: FakeEngine): string[] =>
  readState(JSON.stringify(engine.state)).creates.map(({ name }) => name);
