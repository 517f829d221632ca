import * as pulumi from "@pulumi/pulumi";
import * as aws from "./aws.ts";
import { childOf } from "./child-options.ts";
import { keepExisting } from "./keep-existing.ts";
import { tagsOf } from "./tags.ts";

export interface AdoptedSecurityGroupArgs {
  readonly clusterTag: string;
  readonly id: string;
  readonly vpcId: pulumi.Input<string>;
  /** The engine refuses to delete it. */
  readonly protect: boolean;
}

/**
 * Adopts an existing security group without changing its rules. The group is deleted when this component is no longer
 * declared.
 */
export class AdoptedSecurityGroup extends pulumi.ComponentResource {
  /** For `dependsOn`. */
  readonly resource: aws.SecurityGroup;

  constructor(name: string, args: AdoptedSecurityGroupArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:aws:AdoptedSecurityGroup", name, {}, opts);
    this.resource = new aws.SecurityGroup(
      `${name}-security-group`,
      { name, vpcId: args.vpcId, tags: tagsOf(args.clusterTag, name) },
      {
        ...childOf(this, opts),
        import: args.id,
        protect: args.protect,
        deleteBeforeReplace: false,
        // The config names the group by its id only.
        ignoreChanges: ["name"],
        transformations: [keepExisting],
      },
    );
    this.registerOutputs({ securityGroupId: this.resource.id });
  }
}
