/** How to reach AWS, and which resources belong to the cluster. Command specs import this file, so it loads no SDK. */
import { z } from "zod";

export const AwsAccess = z.strictObject({
  region: z.string(),
  /** One URL for all services, such as a lab or a gateway. Default: AWS's public endpoints. */
  endpoint: z.string().optional(),
  /** The value of the `KubernetesCluster` tag on the cluster's resources. */
  clusterTag: z.string(),
  /** The `Name` tags of the VPCs to read. */
  vpcs: z.array(z.string()),
  /** Auto Scaling groups that belong to the cluster whatever their tags, and so do their instances. */
  groups: z.array(z.string()).optional(),
  /** Also reads what only copy mode needs: Classic Load Balancers, IP targets and the VPCs' DNS attributes. */
  classic: z.boolean().optional(),
  /** Hosted zones whose records are read. */
  zoneIds: z.array(z.string()),
  /** Reads all records of the zones instead of only those of the given names. */
  wholeZones: z.boolean().optional(),
  /** The EBS volumes of the control plane's members. Default: none. */
  volumeIds: z.array(z.string()).optional(),
  /** A cleanup searches for resources whose `Name` tag contains this text. Default: no search. */
  namePart: z.string().optional(),
});
export type AwsAccess = z.output<typeof AwsAccess>;
