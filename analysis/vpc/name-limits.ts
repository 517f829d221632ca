/** AWS's naming limits. They differ by kind: a role name may have 64 characters, and its instance profile's name 128. */

export type NameKind =
  | "autoScalingGroup"
  | "classicLoadBalancer"
  | "instanceProfile"
  | "launchTemplate"
  | "loadBalancer"
  | "policy"
  | "role"
  | "rolePolicy"
  | "securityGroup"
  | "tagValue"
  | "targetGroup";

export interface NameLimit {
  /** The kind in messages, such as `load balancer`. */
  readonly what: string;
  /** In characters. */
  readonly min: number;
  readonly max: number;
  /** The longest `namePrefix`; null if there is none. The provider appends 26 characters, so a limit of 32 leaves 6. */
  readonly prefixMax: number | null;
  /** Matches one allowed character. */
  readonly character: RegExp;
  readonly characters: string;
  readonly notAtStart: readonly string[];
  readonly notAtEnd: readonly string[];
  /** Names that AWS reserves. */
  readonly reserved?: readonly string[];
  /** `Web` and `web` are the same name. */
  readonly ignoresCase: boolean;
  /** The scope in which the name must be unique. */
  readonly uniqueIn: string;
  readonly source: string;
}

const IAM = {
  min: 1,
  character: /[A-Za-z0-9_+=,.@-]/,
  characters: "letters, digits and _+=,.@-",
  notAtStart: [],
  notAtEnd: [],
  ignoresCase: true,
  uniqueIn: "the account",
} as const;

const BALANCING = {
  min: 1,
  max: 32,
  prefixMax: 6,
  character: /[A-Za-z0-9-]/,
  characters: "letters, digits and hyphens",
  notAtEnd: ["-"],
  ignoresCase: false,
  uniqueIn: "the region",
} as const;

/**
 * Prefix limits come from `name_prefix` in the docs and validators of terraform-provider-aws, which @pulumi/aws
 * bridges.
 */
export const AWS_LIMITS: Readonly<Record<NameKind, NameLimit>> = {
  loadBalancer: {
    ...BALANCING,
    what: "load balancer",
    notAtStart: ["-", "internal-"],
    source: "Elastic Load Balancing API, CreateLoadBalancer",
  },
  classicLoadBalancer: {
    ...BALANCING,
    what: "Classic Load Balancer",
    notAtStart: ["-"],
    source: "Elastic Load Balancing API 2012-06-01, CreateLoadBalancer",
  },
  targetGroup: {
    ...BALANCING,
    what: "target group",
    notAtStart: ["-"],
    source: "Elastic Load Balancing API, CreateTargetGroup",
  },
  autoScalingGroup: {
    what: "Auto Scaling group",
    min: 1,
    max: 255,
    prefixMax: 229,
    character: /[!-9;-~]/,
    characters: "printable ASCII without spaces and colons",
    notAtStart: [],
    notAtEnd: [],
    ignoresCase: false,
    uniqueIn: "the region",
    source: "Auto Scaling API, CreateAutoScalingGroup",
  },
  launchTemplate: {
    what: "launch template",
    min: 3,
    // The API accepts 128 characters, but the provider rejects more than 125.
    max: 125,
    prefixMax: 99,
    character: /[A-Za-z0-9()./_-]/,
    characters: "letters, digits and ()./_-",
    notAtStart: [],
    notAtEnd: [],
    ignoresCase: false,
    uniqueIn: "the region",
    source: "EC2 API, CreateLaunchTemplate (128), and the provider's aws_launch_template (125)",
  },
  role: { ...IAM, what: "role", max: 64, prefixMax: 38, source: "IAM API, CreateRole" },
  instanceProfile: {
    ...IAM,
    what: "instance profile",
    max: 128,
    prefixMax: 102,
    source: "IAM API, CreateInstanceProfile",
  },
  policy: { ...IAM, what: "managed policy", max: 128, prefixMax: 102, source: "IAM API, CreatePolicy" },
  rolePolicy: {
    ...IAM,
    what: "inline policy",
    max: 128,
    prefixMax: 102,
    ignoresCase: false,
    uniqueIn: "its role",
    source: "IAM API, PutRolePolicy",
  },
  securityGroup: {
    what: "security group",
    min: 1,
    max: 255,
    prefixMax: 229,
    character: /[A-Za-z0-9 ._:/()#,@[\]+=&;{}!$*-]/,
    characters: "letters, digits, spaces and ._-:/()#,@[]+=&;{}!$*",
    notAtStart: ["sg-"],
    notAtEnd: [],
    reserved: ["default"],
    ignoresCase: true,
    uniqueIn: "its VPC",
    source: "EC2 API, CreateSecurityGroup",
  },
  tagValue: {
    what: "tag value",
    min: 0,
    max: 256,
    prefixMax: null,
    character: /[\p{L}\p{N}\p{Zs}_.:/=+@-]/u,
    characters: "letters, digits, spaces and _.:/=+-@",
    notAtStart: [],
    notAtEnd: [],
    ignoresCase: false,
    uniqueIn: "nowhere",
    source: "EC2 user guide, tag restrictions",
  },
};
