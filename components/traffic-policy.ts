import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { childOf } from "./child-options.ts";

export interface TrafficPolicyArgs {
  readonly namespace: string;
  /** An existing Service of type NodePort or LoadBalancer. */
  readonly service: string;
  readonly policy: "Cluster" | "Local";
}

/** The field manager in the Service's `managedFields`. It is fixed, so that a recreated patch still owns the field. */
export const TRAFFIC_POLICY_OWNER = "cluster-migration-traffic-policy";

/**
 * Sets `externalTrafficPolicy` on an existing Service with server-side apply. It takes over only this field from its
 * previous manager.
 *
 * Removing this resource keeps the last value. Deleting the patch would release the field, and the API server would reset it
 * to `Cluster` regardless of its original value (kubernetes.io, Server-Side Apply; pulumi-kubernetes, Patch resources). That
 * would reroute traffic in an `up` that shows only a deletion. To restore a policy, declare it.
 */
export class TrafficPolicy extends pulumi.ComponentResource {
  /** For `dependsOn`. Once it is applied, the API server has the policy; kube-proxy follows a moment later. */
  readonly resource: kubernetes.core.v1.ServicePatch;

  constructor(name: string, args: TrafficPolicyArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:index:TrafficPolicy", name, {}, opts);
    this.resource = new kubernetes.core.v1.ServicePatch(
      `${name}-service`,
      {
        metadata: {
          namespace: args.namespace,
          name: args.service,
          annotations: {
            "pulumi.com/patchForce": "true",
            "pulumi.com/patchFieldManager": TRAFFIC_POLICY_OWNER,
            // Otherwise the provider waits for endpoints and for a load balancer's address, which may never come
            // (pulumi/pulumi-kubernetes#1974, #799).
            "pulumi.com/skipAwait": "true",
          },
        },
        spec: { externalTrafficPolicy: args.policy },
      },
      { ...childOf(this, opts), retainOnDelete: true },
    );
    this.registerOutputs({ policy: args.policy });
  }
}
