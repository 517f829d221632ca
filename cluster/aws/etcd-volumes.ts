/** Reads the volumes that kOps' etcd-manager would attach. */
import { paginateDescribeVolumes } from "@aws-sdk/client-ec2";
import type { EtcdVolumeFacts } from "../../analysis/etcd/facts.ts";
import type { AwsAccess } from "./access.ts";
import { inSession } from "./session.ts";

const PREFIX = "k8s.io/etcd/";

/**
 * Its role may attach only volumes with these two tags (kOps, pkg/model/iam/iam_builder.go, `addEtcdManagerPermissions`).
 * The tag `k8s.io/etcd/events=a/a,b,c` names the member `etcd-events-a` (etcd-manager, pkg/volumes/aws/volumes.go).
 */
export async function readEtcdVolumes(access: AwsAccess, signal: AbortSignal): Promise<EtcdVolumeFacts[]> {
  const Filters = [
    { Name: "tag:KubernetesCluster", Values: [access.clusterTag] },
    { Name: "tag:k8s.io/role/master", Values: ["1"] },
  ];
  const pages = await inSession(access, signal, (session) =>
    session.pages("ec2:DescribeVolumes", (options) =>
      paginateDescribeVolumes({ client: session.ec2 }, { Filters }, options),
    ),
  );
  return pages
    .flatMap(({ Volumes = [] }) => Volumes)
    .flatMap(({ VolumeId: volume = "", Tags = [] }) =>
      Tags.flatMap(({ Key = "", Value = "" }) => {
        if (!Key.startsWith(PREFIX)) return [];
        const cluster = Key.slice(PREFIX.length);
        const member = `${cluster === "main" ? "etcd" : `etcd-${cluster}`}-${Value.split("/")[0] ?? ""}`;
        return [{ cluster, member, volume }];
      }),
    );
}
