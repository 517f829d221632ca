/** Clients that speak to moto itself, past the endpoint's own rules: for the lab's own reads and changes. */
import { AutoScalingClient } from "@aws-sdk/client-auto-scaling";
import { EC2Client } from "@aws-sdk/client-ec2";
import { ElasticLoadBalancingClient } from "@aws-sdk/client-elastic-load-balancing";
import { ElasticLoadBalancingV2Client } from "@aws-sdk/client-elastic-load-balancing-v2";
import { IAMClient } from "@aws-sdk/client-iam";
import { Route53Client } from "@aws-sdk/client-route-53";

export interface MotoClients {
  readonly autoScaling: AutoScalingClient;
  readonly classic: ElasticLoadBalancingClient;
  readonly ec2: EC2Client;
  readonly elb: ElasticLoadBalancingV2Client;
  readonly iam: IAMClient;
  readonly route53: Route53Client;
  close(): void;
}

/** moto believes any; a client must send some. Of the form that moto reads the account from. */
export const CREDENTIALS = { accessKeyId: "AKIALABLABLABLABLAB0", secretAccessKey: "lab" } as const;

export function motoClients(url: string, region: string): MotoClients {
  const config = { endpoint: url, region, credentials: CREDENTIALS, maxAttempts: 3 };
  const clients = {
    autoScaling: new AutoScalingClient(config),
    classic: new ElasticLoadBalancingClient(config),
    ec2: new EC2Client(config),
    elb: new ElasticLoadBalancingV2Client(config),
    iam: new IAMClient(config),
    route53: new Route53Client(config),
  };
  return {
    ...clients,
    close: () => {
      for (const client of Object.values(clients)) client.destroy();
    },
  };
}
