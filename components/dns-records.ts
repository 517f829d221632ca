import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";

export interface DnsRecordsArgs {
  /** ID of the hosted zone. */
  readonly zoneId: pulumi.Input<string>;
  /**
   * Full names without a final dot. The first label may be `*`. The zone apex is not allowed, because it cannot have a
   * CNAME.
   */
  readonly names: readonly string[];
  readonly ttlSeconds: number;
  /** `A` points to a machine's address. `CNAME`, the default, points to a DNS name such as a load balancer's. */
  readonly type?: "A" | "CNAME" | undefined;
  readonly target: pulumi.Input<string>;
  /** Overwrites an existing record that no stack manages. */
  readonly allowOverwrite?: boolean;
  /** The engine refuses to delete or replace them. */
  readonly protect: boolean;
}

/**
 * One record for each name, all pointing to one target. Changing the target updates the records in place, so the names
 * always resolve. Do not change the type, because terraform-provider-aws 6.46 then replaces the record
 * (internal/service/route53/record.go).
 */
export class DnsRecords extends pulumi.ComponentResource {
  /** For `dependsOn`. Once a record is applied, Route 53 serves it, but resolvers may cache the old answer for its TTL. */
  readonly resources: readonly aws.DnsRecord[];

  constructor(name: string, args: DnsRecordsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:DnsRecords", name, {}, opts);
    this.resources = args.names.map(
      (record) =>
        new aws.DnsRecord(
          `${name}-${record}`,
          {
            zoneId: args.zoneId,
            name: record,
            type: args.type ?? "CNAME",
            ttl: args.ttlSeconds,
            records: [args.target],
            ...(args.allowOverwrite === undefined ? {} : { allowOverwrite: args.allowOverwrite }),
          },
          {
            ...childOf(this, opts),
            protect: args.protect,
            deleteBeforeReplace: false,
          },
        ),
    );
    this.registerOutputs({ names: [...args.names] });
  }
}
