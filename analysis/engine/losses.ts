/** Resource types that carry traffic or data, and the damage that deleting one does. */

const LOSSES: readonly (readonly [types: RegExp, loss: string])[] = [
  [/^aws:(lb|alb|elb|elasticloadbalancing|elasticloadbalancingv2)\//, "its connections are dropped"],
  [/^aws:route53\/record:/, "its name no longer resolves"],
  [/^aws:route53\/zone:/, "its names no longer resolve"],
  [/^aws:autoscaling\/group:/, "its instances are terminated without a drain"],
  [
    /^aws:ec2\/(instance|spotInstanceRequest|fleet|spotFleetRequest):/,
    "the instance is terminated without a drain",
  ],
  // Only these types hold data. The same services' parameter groups, subnet groups, policies and add-ons do not.
  [/^aws:ebs\/volume:/, "its data is gone"],
  [
    /^aws:(docdb|elasticache|memorydb|neptune|rds|redshift)\/(cluster|clusterInstance|clusterSnapshot|globalCluster|instance|replicationGroup|snapshot):/,
    "its data is gone",
  ],
  [/^aws:(dynamodb\/(globalTable|table|tableItem|tableReplica)|opensearch\/domain):/, "its data is gone"],
  [/^aws:kms\/key:/, "data encrypted with it becomes unreadable"],
  [/^aws:ec2\/eip:/, "its address is released for good"],
  [/^aws:(cloudfront\/distribution|globalaccelerator\/\w+):/, "its connections are dropped"],
  [/^aws:(efs|fsx)\/\w*fileSystem:/i, "its data is gone"],
  [/^aws:s3\/(bucket|bucketV2|bucketObject|bucketObjectv2|directoryBucket):/, "its data is gone"],
  [/^aws:rds\/(clusterEndpoint|proxy|proxyEndpoint):/, "its connections are dropped"],
  [/^aws:eks\/(cluster|fargateProfile|nodeGroup):/, "the control plane or its nodes are gone"],
  [
    /^aws:ec2\/(internetGateway|natGateway|subnet|vpc|vpcPeeringConnection):|^aws:efs\/mountTarget:/,
    "everything in it or behind it is cut off",
  ],
  [/^kubernetes:core\/v1:(PersistentVolumeClaim|PersistentVolume)$/, "its data may be deleted with it"],
  [/^kubernetes:core\/v1:Namespace$/, "everything in it is deleted"],
  [
    /^kubernetes:apiextensions\.k8s\.io\/\w+:CustomResourceDefinition$/,
    "every object of its kind is deleted with it",
  ],
  [/^kubernetes:helm\.sh\/v3:Release$/, "everything that the chart created is uninstalled"],
  [/^kubernetes:apps\/v1:StatefulSet$/, "its pods are deleted regardless of any PodDisruptionBudget"],
  [
    /^kubernetes:(networking\.k8s\.io\/\w+:Ingress|gateway\.networking\.k8s\.io\/\w+:\w+)$/,
    "its names are no longer served",
  ],
  [
    /^kubernetes:core\/v1:Service$/,
    "its address and load balancer are gone, and a new Service gets different addresses",
  ],
];

/** Null if deleting a resource of this type does not endanger a migration. */
export const lossOf = (type: string): string | null =>
  LOSSES.find(([types]) => types.test(type))?.[1] ?? null;
