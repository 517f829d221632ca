import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { RECORD, type StageRecord } from "../analysis/documents/record.ts";

export interface MigrationRecordArgs {
  readonly record: StageRecord;
}

/**
 * Records the last started stage in the cluster, after its gate has passed and before anything changes. It lets a later
 * preview on any machine detect an interrupted `up`, and it keeps other stacks off this cluster.
 */
export class MigrationRecord extends pulumi.ComponentResource {
  /** For `dependsOn`. */
  readonly resource: kubernetes.core.v1.ConfigMap;

  constructor(
    name: string,
    args: MigrationRecordArgs,
    opts?: pulumi.ComponentResourceOptions & { holds?: boolean; after?: pulumi.Resource[] },
  ) {
    super("cluster-migration:index:MigrationRecord", name, {}, opts);
    this.resource = new kubernetes.core.v1.ConfigMap(
      `${name}-configmap`,
      {
        metadata: {
          name: RECORD.name,
          namespace: RECORD.namespace,
          // If an `up` is killed just after it writes the record, the next one creates it again as a different field
          // manager. Without this annotation, the API server rejects that as a conflict (pulumi-kubernetes,
          // fieldManagerName).
          annotations: { "pulumi.com/patchForce": "true" },
        },
        data: { [RECORD.key]: JSON.stringify(args.record) },
      },
      { parent: this, protect: opts?.holds ?? false, dependsOn: opts?.after ?? [] },
    );
    this.registerOutputs({ stage: args.record.stage });
  }
}
