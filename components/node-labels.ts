import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { childOf } from "./child-options.ts";

export interface NodeLabelsArgs {
  readonly key: string;
  /** The label's value, by node name. */
  readonly values: Readonly<Record<string, string>>;
}

/**
 * Sets one label on existing nodes with server-side apply. It owns only that field, and deleting the resource removes the
 * label.
 */
export class NodeLabels extends pulumi.ComponentResource {
  readonly patches: readonly kubernetes.core.v1.NodePatch[];

  constructor(name: string, args: NodeLabelsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:index:NodeLabels", name, {}, opts);
    this.patches = Object.entries(args.values).map(
      ([node, value]) =>
        new kubernetes.core.v1.NodePatch(
          `${name}-${node}`,
          { metadata: { name: node, labels: { [args.key]: value } } },
          childOf(this, opts),
        ),
    );
    this.registerOutputs({ key: args.key, values: args.values });
  }
}
