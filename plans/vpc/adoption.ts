/** Imports existing resources instead of creating them. */
import * as pulumi from "@pulumi/pulumi";
import { didYouMean } from "../../analysis/support/suggest.ts";
import { keptPaths } from "../../components/keep-existing.ts";
import { adoptedGroup } from "./adopted-group.ts";
import {
  foreignTargetGroups,
  GROUP,
  listOf,
  liveGroup,
  suspendedProcesses,
  type Inputs,
  type Observed,
} from "./shared-lists.ts";

/**
 * The first `up` that declares a resource imports the id that `vpc.adopt` names for it. In that stage and all later ones, the resource
 * keeps every setting that the config does not mention.
 */
export class Adoption {
  readonly #ids: Readonly<Record<string, string>>;
  readonly #observed: Observed;
  readonly #seen = new Set<string>();

  /** @param ids  the IDs of existing resources, by Pulumi name */
  constructor(ids: Readonly<Record<string, string>>, observed: Observed) {
    this.#ids = ids;
    this.#observed = observed;
  }

  /** Pass this in a component's options, so that its children inherit it. */
  get transformation(): pulumi.ResourceTransformation {
    return this.#transformation((_, name) => {
      this.#seen.add(name);
      const id = this.#ids[name];
      return Object.hasOwn(this.#ids, name) && id !== undefined ? { import: id } : null;
    });
  }

  /**
   * Keeps the settings of resources that were adopted earlier, possibly by another component. It does not import them again,
   * because an import ID may differ from the ID in the state, and the engine would then replace the resource.
   * @param formerName  returns the name under which a resource was adopted; null if this program created it, even under a
   * reused name
   */
  alreadyAdopted(formerName: (type: string, name: string) => string | null): pulumi.ResourceTransformation {
    return this.#transformation((type, name) => {
      const former = formerName(type, name);
      return former !== null && Object.hasOwn(this.#ids, former) ? {} : null;
    });
  }

  /** @param adopted  returns the extra options of an adopted resource; null for any other resource */
  #transformation(
    adopted: (type: string, name: string) => pulumi.CustomResourceOptions | null,
  ): pulumi.ResourceTransformation {
    return ({ type, name, props, opts }) => {
      if (!type.startsWith("aws:")) return undefined;
      const more = adopted(type, name);
      const lists = type === GROUP ? this.#sharedLists(name, props, more) : {};
      // A group without the cluster's tag is not read, so its target groups are unknown until it is imported.
      const unread = type === GROUP && !("targetGroupArns" in lists) ? ["targetGroupArns"] : [];
      const group =
        type === GROUP && more !== null ? adoptedGroup(name, props, this.#observed, this.#ids) : null;
      const kept =
        more === null ? [] : (group?.kept ?? keptPaths(type, props)).filter((path) => !(path in lists));
      const ignoreChanges = [...new Set([...(opts.ignoreChanges ?? []), ...kept, ...unread])];
      return { props: { ...(group?.inputs ?? props), ...lists }, opts: { ...opts, ...more, ignoreChanges } };
    };
  }

  /** Keeps the target groups and suspended processes that others have added to an Auto Scaling group. */
  #sharedLists(name: string, inputs: Inputs, adopted: pulumi.CustomResourceOptions | null): Inputs {
    const recorded = this.#observed.recorded?.get(name);
    const suspended = suspendedProcesses(inputs, recorded, adopted !== null);
    const live = adopted?.import === undefined ? undefined : liveGroup(this.#observed, inputs);
    if (adopted?.import !== undefined && recorded === undefined && live === undefined) return {};
    const attached = recorded === undefined ? live?.targetGroupArns : recorded["targetGroupArns"];
    return {
      ...(suspended === undefined ? {} : { suspendedProcesses: suspended }),
      targetGroupArns: [
        ...listOf(inputs["targetGroupArns"]),
        ...foreignTargetGroups(attached, this.#observed, Object.values(this.#ids)),
      ],
    };
  }

  /**
   * An unknown name in `vpc.adopt` is a typo, and the intended resource would be created as a duplicate. Call this after all
   * resources are declared; the preview then fails before anything is created.
   */
  refuseUnknown(): void {
    const unknown = Object.keys(this.#ids).filter((name) => !this.#seen.has(name));
    if (unknown.length === 0) return;
    const lines = unknown.map(
      (name) =>
        `cluster-migration:vpc.adopt.${name}: no resource of this program has that name${didYouMean(name, this.#seen)}`,
    );
    throw new pulumi.RunError(`${lines.join("\n")}\nNames are shown by \`pulumi preview\`.`);
  }
}
