/** A finder searches AWS for one type of resource, given its inputs. */
import type { Tag } from "@aws-sdk/client-ec2";
import type { Candidate } from "../../../analysis/recovery/verdict.ts";
import { tagsOf } from "../facts.ts";
import type { AwsSession } from "../session.ts";

/** Returns every resource with a matching name or key. `judge` then chooses among them by tags and state. */
export type Finder = (session: AwsSession, inputs: Inputs) => Promise<readonly Candidate[]>;

/** Keyed by type token, e.g. `aws:ec2/vpc:Vpc`. */
export type Finders = Readonly<Record<string, Finder>>;

/** An input that the search needs is missing. */
export class MissingKeyError extends Error {}

/** The inputs that the provider received. All values are known at that point. */
export class Inputs {
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(values: Readonly<Record<string, unknown>>) {
    this.#values = values;
  }

  /** @throws MissingKeyError */
  text(name: string): string {
    const value = this.#values[name];
    if (typeof value !== "string" || value === "")
      throw new MissingKeyError(`its input '${name}' is not a plain string`);
    return value;
  }

  /** @throws MissingKeyError */
  number(name: string): number {
    const value = this.#values[name];
    if (typeof value !== "number") throw new MissingKeyError(`its input '${name}' is not a plain number`);
    return value;
  }

  has(name: string): boolean {
    return this.#values[name] !== undefined;
  }

  texts(name: string): readonly string[] {
    const value = this.#values[name];
    return Array.isArray(value) ? value.map(String) : [];
  }
}

/** A candidate identified only by tags, which other resources may share. */
export const byTags = (id: string | undefined, tags: readonly Tag[] | undefined): Candidate => ({
  id: id ?? "",
  importId: id ?? "",
  tags: tagsOf(tags),
  unique: false,
});

/** A candidate whose name is unique in its account, region or VPC. */
export const byName = (id: string | undefined, tags: readonly Tag[] | undefined): Candidate => ({
  ...byTags(id, tags),
  unique: true,
});

/** A candidate without tags, whose key is its only id. */
export const byKey = (importId: string): Candidate => ({ id: null, importId, tags: {}, unique: true });
