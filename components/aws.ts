/**
 * The AWS types that the components use, imported file by file. These files take 12 ms of every preview, compared with 100
 * ms for the whole of @pulumi/aws and 50 ms for the index of aws/ec2 (Node 24, warm disk).
 */
export {
  Group as AutoScalingGroup,
  type GroupArgs as AutoScalingGroupArgs,
} from "@pulumi/aws/autoscaling/group.js";
export { LifecycleHook } from "@pulumi/aws/autoscaling/lifecycleHook.js";
export { Volume } from "@pulumi/aws/ebs/volume.js";
export { Eip } from "@pulumi/aws/ec2/eip.js";
export { InternetGateway } from "@pulumi/aws/ec2/internetGateway.js";
export { LaunchTemplate } from "@pulumi/aws/ec2/launchTemplate.js";
export { NatGateway } from "@pulumi/aws/ec2/natGateway.js";
export { PeeringConnectionOptions } from "@pulumi/aws/ec2/peeringConnectionOptions.js";
export { Route, type RouteArgs } from "@pulumi/aws/ec2/route.js";
export { RouteTable } from "@pulumi/aws/ec2/routeTable.js";
export { RouteTableAssociation } from "@pulumi/aws/ec2/routeTableAssociation.js";
export { SecurityGroup } from "@pulumi/aws/ec2/securityGroup.js";
export { Subnet } from "@pulumi/aws/ec2/subnet.js";
export { Vpc } from "@pulumi/aws/ec2/vpc.js";
export { VpcIpv4CidrBlockAssociation } from "@pulumi/aws/ec2/vpcIpv4CidrBlockAssociation.js";
export { VpcPeeringConnection } from "@pulumi/aws/ec2/vpcPeeringConnection.js";
export { VpcPeeringConnectionAccepter } from "@pulumi/aws/ec2/vpcPeeringConnectionAccepter.js";
export { InstanceProfile } from "@pulumi/aws/iam/instanceProfile.js";
export { Role } from "@pulumi/aws/iam/role.js";
export { RolePolicy } from "@pulumi/aws/iam/rolePolicy.js";
export { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment.js";
export { Listener } from "@pulumi/aws/lb/listener.js";
export { ListenerCertificate } from "@pulumi/aws/lb/listenerCertificate.js";
export { LoadBalancer } from "@pulumi/aws/lb/loadBalancer.js";
export { TargetGroup } from "@pulumi/aws/lb/targetGroup.js";
export { Provider } from "@pulumi/aws/provider.js";
export { Record as DnsRecord } from "@pulumi/aws/route53/record.js";
export { SecurityGroupEgressRule } from "@pulumi/aws/vpc/securityGroupEgressRule.js";
export {
  SecurityGroupIngressRule,
  type SecurityGroupIngressRuleArgs,
} from "@pulumi/aws/vpc/securityGroupIngressRule.js";
