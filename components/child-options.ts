import type * as pulumi from "@pulumi/pulumi";

/** The engine does not record a component's `dependsOn` for its children, so each child repeats it. */
export const childOf = (
  parent: pulumi.ComponentResource,
  opts: pulumi.ComponentResourceOptions | undefined,
): pulumi.CustomResourceOptions => ({ parent, dependsOn: opts?.dependsOn ?? [] });
