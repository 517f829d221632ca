import { read } from "../reading.ts";
import { undecided, violation, type Rule } from "../rule.ts";

export const providerHasIdentity: Rule = {
  name: "provider-has-identity",
  description: "Every Kubernetes provider identifies its cluster by name instead of by address.",
  why: "a new endpoint otherwise counts as a new cluster, and all its resources are replaced (pulumi-kubernetes, Provider: clusterIdentifier)",
  repair: "set `clusterIdentifier` on the provider, and never change it",
  resource: (one) => {
    if (one.type !== "pulumi:providers:kubernetes") return [];
    const identifier = read(one, "clusterIdentifier");
    if (identifier.state === "unknown") return [undecided(one, identifier.property)];
    if (identifier.state === "known" && identifier.value !== "") return [];
    return [violation(one, `provider '${one.name}' has no \`clusterIdentifier\``)];
  },
};
