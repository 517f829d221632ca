/** An engine that only writes down what is declared. A resource of a type that nobody named is an error. */
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb.js";

export interface Declared {
  readonly type: string;
  readonly name: string;
  readonly inputs: Readonly<Record<string, unknown>>;
  readonly protect: boolean;
  readonly retainOnDelete: boolean;
  /** Undefined: the provider decides. */
  readonly deleteBeforeReplace: boolean | undefined;
  readonly ignoreChanges: readonly string[];
  readonly replaceOnChanges: readonly string[];
  /** Id of what exists and is taken over; empty: it is made. */
  readonly importId: string;
  /** Names of what it waits for. */
  readonly dependsOn: readonly string[];
  /** Input to the names of the resources that its value comes from. */
  readonly from: Readonly<Record<string, readonly string[]>>;
  readonly parent: string;
  readonly provider: string;
  readonly aliases: readonly { readonly name: string; readonly parentUrn: string }[];
  readonly timeouts: { readonly create: string; readonly update: string; readonly delete: string };
}

const KNOWN: ReadonlySet<string> = new Set([
  "aws:autoscaling/group:Group",
  "aws:autoscaling/lifecycleHook:LifecycleHook",
  "aws:ebs/volume:Volume",
  "aws:ec2/eip:Eip",
  "aws:ec2/internetGateway:InternetGateway",
  "aws:ec2/launchTemplate:LaunchTemplate",
  "aws:ec2/natGateway:NatGateway",
  "aws:ec2/peeringConnectionOptions:PeeringConnectionOptions",
  "aws:ec2/route:Route",
  "aws:ec2/routeTable:RouteTable",
  "aws:ec2/routeTableAssociation:RouteTableAssociation",
  "aws:ec2/securityGroup:SecurityGroup",
  "aws:ec2/subnet:Subnet",
  "aws:ec2/vpc:Vpc",
  "aws:ec2/vpcIpv4CidrBlockAssociation:VpcIpv4CidrBlockAssociation",
  "aws:ec2/vpcPeeringConnection:VpcPeeringConnection",
  "aws:ec2/vpcPeeringConnectionAccepter:VpcPeeringConnectionAccepter",
  "aws:iam/instanceProfile:InstanceProfile",
  "aws:iam/role:Role",
  "aws:iam/rolePolicy:RolePolicy",
  "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
  "aws:lb/listener:Listener",
  "aws:lb/listenerCertificate:ListenerCertificate",
  "aws:lb/loadBalancer:LoadBalancer",
  "aws:lb/targetGroup:TargetGroup",
  "aws:route53/record:Record",
  "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
  "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
  "command:local:Command",
  "kubernetes:apps/v1:Deployment",
  "kubernetes:core/v1:ConfigMap",
  "kubernetes:core/v1:Namespace",
  "kubernetes:core/v1:NodePatch",
  "kubernetes:core/v1:Service",
  "kubernetes:core/v1:ServicePatch",
  "kubernetes:policy/v1:PodDisruptionBudget",
  "pulumi:providers:aws",
  "pulumi:providers:kubernetes",
]);

/** What a command prints, by the name of its resource. */
type Printed = (name: string) => unknown;

const printed: Printed = (name) => ({
  summary: "done",
  evidence: { file: `evidence/${name}.json`, sha256: "abc", finishedAt: "2026-01-01T00:00:00.000Z" },
  facts: {},
});

type Register = (
  request: RegisterResourceRequest,
  reply: (error: unknown, response: unknown) => void,
) => void;

/** Declares with `make`, and returns what was declared beside what it returned. Throws for a type that nobody named. */
export async function declare<T>(make: () => T): Promise<{ made: T; declared: readonly Declared[] }> {
  const requests: RegisterResourceRequest[] = [];
  await pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs }) => {
        const state = inputs as Record<string, unknown>;
        return {
          id: isComponent(type) ? undefined : `${name}-id`,
          state: { ...state, ...outputsOf(type, name, state) },
        };
      },
      call: ({ token }) => {
        throw new Error(`nobody named ${token}`);
      },
    },
    "cluster-migration",
    "test",
    false,
  );
  // The mocks hide what a resource waits for; the requests behind them do not.
  const monitor = pulumi.runtime.getMonitor();
  if (monitor === undefined) throw new Error("the mocks have no monitor");
  const register = monitor.registerResource.bind(monitor) as Register;
  const listening: Register = (request, reply) => {
    requests.push(request);
    register(request, reply);
  };
  Object.assign(monitor, { registerResource: listening });
  const made = await withoutStacks(async () => {
    const value = make();
    await settled(() => requests.length);
    return { value };
  });
  const strangers = requests
    .map((one) => one.getType())
    .filter((type) => !isComponent(type) && !KNOWN.has(type));
  if (strangers.length > 0) throw new Error(`nobody named ${strangers.join(", ")}`);
  return { made: made.value, declared: requests.map(declaredOf) };
}

/**
 * The SDK looks at the stack several times for each resource, and the test runner maps each frame back to its source: without
 * frames a plan of a hundred resources is declared 15 times faster.
 */
async function withoutStacks<T>(run: () => Promise<T>): Promise<T> {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return await run();
  } finally {
    Error.stackTraceLimit = limit;
  }
}

/** What the provider adds to the inputs. */
function outputsOf(type: string, name: string, inputs: Record<string, unknown>): Record<string, unknown> {
  if (type === "kubernetes:core/v1:Service") {
    const spec = inputs["spec"] as { ports: { port: number }[] };
    return { spec: { ...spec, ports: spec.ports.map((one) => ({ ...one, nodePort: 31_000 + one.port })) } };
  }
  if (type === "command:local:Command") return { stdout: JSON.stringify(printed(name)) };
  if (type.startsWith("aws:")) return { arn: `${name}-arn`, dnsName: `${name}.elb.test` };
  return {};
}

const isComponent = (type: string): boolean => type.startsWith("cluster-migration:");
const urnName = (urn: string): string => urn.split("::").at(-1) ?? "";

function declaredOf(request: RegisterResourceRequest): Declared {
  const timeouts = request.getCustomtimeouts();
  const from: Record<string, string[]> = {};
  request.getPropertydependenciesMap().forEach((list, property) => {
    const names = list.getUrnsList().map(urnName);
    if (names.length > 0) from[property] = names;
  });
  return {
    type: request.getType(),
    name: request.getName(),
    inputs: request.getObject()?.toJavaScript() ?? {},
    protect: request.getProtect() ?? false,
    retainOnDelete: request.getRetainondelete() ?? false,
    deleteBeforeReplace: request.getDeletebeforereplacedefined()
      ? request.getDeletebeforereplace()
      : undefined,
    ignoreChanges: request.getIgnorechangesList(),
    replaceOnChanges: request.getReplaceonchangesList(),
    importId: request.getImportid(),
    dependsOn: request.getDependenciesList().map(urnName),
    from,
    parent: urnName(request.getParent()),
    // `URN::id`.
    provider: request.getProvider().split("::").at(-2) ?? "",
    aliases: request.getAliasesList().map((alias) => ({
      name: alias.getSpec()?.getName() ?? "",
      parentUrn: alias.getSpec()?.getParenturn() ?? "",
    })),
    timeouts: {
      create: timeouts?.getCreate() ?? "",
      update: timeouts?.getUpdate() ?? "",
      delete: timeouts?.getDelete() ?? "",
    },
  };
}

/** Registration goes on in promises that nobody hands out: over when nothing was added for a while. */
async function settled(count: () => number): Promise<void> {
  for (let quiet = 0, last = -1; quiet < 5;) {
    await new Promise((resolve) => setTimeout(resolve, 5));
    quiet = count() === last ? quiet + 1 : 0;
    last = count();
  }
}

export function valueOf<T>(output: pulumi.Output<T>): Promise<T> {
  return new Promise((resolve) => {
    output.apply((value) => {
      resolve(value);
    });
  });
}
