/** Reads AWS facts from the saved output of `aws … describe-…`. */
import type { AwsFacts, InterfaceFacts, RecordFacts, TargetGroupFacts } from "../../analysis/aws.ts";
import { isObject, type JsonObject } from "../../analysis/support/json.ts";
import {
  classicFacts,
  deregistrationDelay,
  groupFacts,
  instanceFacts,
  interfaceFacts,
  loadBalancerFacts,
  peeringFacts,
  recordFacts,
  routeTableFacts,
  securityGroupFacts,
  subnetFacts,
  targetFacts,
  targetGroupFacts,
  volumeFacts,
  vpcFacts,
} from "../aws/facts.ts";
import { AWS_SHAPES, type AwsKey } from "./aws-shapes.ts";
import { validated, FILE_INCOMPLETE, fileProblem, type Format } from "./validate.ts";
import type { Document } from "./documents.ts";
import { inside, type Located, type FileLocation } from "./location.ts";

const FORMAT: Format = {
  rule: "the file must be the unedited output of `aws … describe-…` or `list-…`",
  repair: "save it again with --output json, without --query",
};

/** The top-level key that holds each part. */
const PARTS = {
  vpcs: "Vpcs",
  subnets: "Subnets",
  routeTables: "RouteTables",
  peerings: "VpcPeeringConnections",
  instances: "Reservations",
  groups: "AutoScalingGroups",
  targetGroups: "TargetGroups",
  loadBalancers: "LoadBalancers",
  securityGroups: "SecurityGroups",
  records: "ResourceRecordSets",
  volumes: "Volumes",
} as const satisfies Partial<Record<keyof AwsFacts, AwsKey>>;

/** The field by which duplicates are removed; other lists keep all entries. Names are not unique across regions. */
const IDS: Partial<Record<AwsKey, string>> = {
  Vpcs: "VpcId",
  Subnets: "SubnetId",
  RouteTables: "RouteTableId",
  VpcPeeringConnections: "VpcPeeringConnectionId",
  AutoScalingGroups: "AutoScalingGroupARN",
  TargetGroups: "TargetGroupArn",
  LoadBalancers: "LoadBalancerArn",
  LoadBalancerDescriptions: "DNSName",
  SecurityGroups: "GroupId",
  Volumes: "VolumeId",
  NetworkInterfaces: "NetworkInterfaceId",
  HostedZones: "Id",
};

/** The entries of one file. Some outputs do not name their resource, so the file name is needed. */
interface FileEntries {
  readonly location: FileLocation;
  readonly entries: readonly unknown[];
}

export class AwsFiles {
  readonly #problems: Located[];
  readonly #parts = new Map<AwsKey, FileEntries[]>();

  constructor(problems: Located[]) {
    this.#problems = problems;
  }

  /** Returns false if the document is not a supported output of the AWS CLI. */
  add({ location, value }: Document): boolean {
    if (!isObject(value)) return false;
    const lists = Object.entries(value).filter((pair): pair is [AwsKey, unknown[]] => {
      const [key, list] = pair;
      return Object.hasOwn(AWS_SHAPES, key) && Array.isArray(list);
    });
    for (const [key, list] of lists) {
      const entries = list.flatMap((one, index) => {
        const entry = validated(AWS_SHAPES[key], one, inside(location, key, index), FORMAT, this.#problems);
        return entry === null ? [] : [entry];
      });
      this.#parts.set(key, [...(this.#parts.get(key) ?? []), { location, entries }]);
    }
    const more = ["NextToken", "NextMarker", "NextRecordName"].find((key) => Boolean(value[key]));
    if (lists.length > 0 && more !== undefined)
      this.#problems.push(
        fileProblem(FILE_INCOMPLETE, location, `is incomplete: ${more} shows that more pages follow`, {
          repair: "save it again without --max-items and --no-paginate",
        }),
      );
    return lists.length > 0;
  }

  /** Undefined if no file has AWS facts. */
  facts(): AwsFacts | undefined {
    if (!Object.values(PARTS).some((key) => this.#parts.has(key))) return undefined;
    const instances = this.#all("Reservations").flatMap(
      (one) => (one as { readonly Instances: readonly unknown[] }).Instances,
    );
    const subnets = this.#map("Subnets", subnetFacts);
    const targetGroups = this.#targetGroups();
    const records = this.#records();
    const region = regionOf(subnets.map(({ zone }) => zone));
    const unread = (Object.keys(PARTS) as (keyof typeof PARTS)[]).filter(
      (part) => !this.#parts.has(PARTS[part]),
    );
    return {
      region: region ?? "",
      vpcs: this.#map("Vpcs", vpcFacts),
      subnets,
      routeTables: this.#map("RouteTables", routeTableFacts),
      peerings: this.#map("VpcPeeringConnections", peeringFacts).filter(({ status }) => status !== "deleted"),
      instances: instances
        .map((one) => instanceFacts(one as never))
        .filter(({ state }) => state !== "terminated"),
      groups: this.#map("AutoScalingGroups", groupFacts),
      targetGroups: targetGroups ?? [],
      loadBalancers: [
        ...this.#map("LoadBalancers", (one) =>
          loadBalancerFacts(one, this.#all("TargetGroups") as never, null),
        ),
        ...this.#map("LoadBalancerDescriptions", classicFacts),
      ],
      securityGroups: this.#map("SecurityGroups", securityGroupFacts),
      records: records ?? [],
      volumes: this.#map("Volumes", volumeFacts),
      classicUnread: !this.#parts.has("LoadBalancerDescriptions"),
      unread: [
        ...unread,
        ...(region === null ? (["region"] as const) : []),
        ...(targetGroups === null ? (["targetGroups"] as const) : []),
        ...(records === null ? (["records"] as const) : []),
      ],
    };
  }

  get interfaces(): readonly InterfaceFacts[] | undefined {
    return this.#parts.has("NetworkInterfaces") ? this.#map("NetworkInterfaces", interfaceFacts) : undefined;
  }

  /** If two entries have the same id, the later file wins. */
  #all(key: AwsKey): readonly unknown[] {
    const entries = (this.#parts.get(key) ?? []).flatMap((part) => part.entries);
    const id = IDS[key];
    if (id === undefined) return entries;
    return [...new Map(entries.map((one) => [(one as JsonObject)[id] ?? one, one])).values()];
  }

  /** The cast is safe because `add` validated the entries. */
  #map<Facts>(key: AwsKey, toFacts: (wire: never) => Facts): Facts[] {
    return this.#all(key).map((one) => toFacts(one as never));
  }

  /** Null if the targets of any group are unknown. */
  #targetGroups(): TargetGroupFacts[] | null {
    const groups = this.#all("TargetGroups") as readonly { readonly TargetGroupName: string }[];
    const names = groups.map((group) => group.TargetGroupName);
    const healths = this.#named("TargetHealthDescriptions", names);
    const attributes = this.#named("Attributes", names);
    const withoutHealth = names.filter((name) => !healths.has(name));
    const [first] = this.#parts.get("TargetGroups") ?? [];
    if (withoutHealth.length > 0 && first !== undefined) {
      this.#warnIncomplete(
        first.location,
        `no file lists the targets of ${withoutHealth.join(", ")}: \`describe-target-health\` does not name its target group, so the file name must contain that name`,
        `aws elbv2 describe-target-health --target-group-arn ARN > health-${withoutHealth[0] ?? ""}.json, for each target group`,
      );
      return null;
    }
    return groups.map((group) =>
      targetGroupFacts(
        group as never,
        deregistrationDelay((attributes.get(group.TargetGroupName) ?? []) as never),
        (healths.get(group.TargetGroupName) ?? []).map((one) => targetFacts(one as never)),
      ),
    );
  }

  /** Null if the hosted zone of any record is unknown. */
  #records(): RecordFacts[] | null {
    const parts = (this.#parts.get("ResourceRecordSets") ?? []).map((part) => this.#recordsOf(part));
    return parts.includes(null) ? null : parts.flatMap((records) => records ?? []);
  }

  #recordsOf({ location, entries }: FileEntries): RecordFacts[] | null {
    const zones = this.#all("HostedZones") as readonly { readonly Id: string; readonly Name: string }[];
    const apex = (entries as readonly { Name: string; Type: string }[]).find(({ Type }) => Type === "SOA");
    const id =
      /(?<![A-Z0-9])Z[A-Z0-9]{5,31}(?![A-Z0-9])/.exec(location.file)?.[0] ??
      zones.find(({ Name }) => Name === apex?.Name)?.Id.replace("/hostedzone/", "");
    if (id !== undefined) return entries.map((one) => recordFacts(id, one as never));
    this.#warnIncomplete(
      location,
      "the hosted zone of these records is unknown: `list-resource-record-sets` does not name it, so the file name must contain the zone's id",
      "rename the file, for example to records-Z0123456789ABCDEFGHIJ.json, or add the output of `aws route53 list-hosted-zones`",
    );
    return null;
  }

  /** Assigns each file to the longest name that its file name contains. If there is only one name, any file matches. */
  #named(key: AwsKey, names: readonly string[]): ReadonlyMap<string, readonly unknown[]> {
    const byName = new Map<string, readonly unknown[]>();
    for (const { location, entries } of this.#parts.get(key) ?? []) {
      const [longest] = names
        .filter((name) => location.file.includes(name))
        .sort((a, b) => b.length - a.length);
      const name = longest ?? (names.length === 1 ? names[0] : undefined);
      if (name !== undefined) byName.set(name, entries);
    }
    return byName;
  }

  #warnIncomplete(location: FileLocation, message: string, repair: string): void {
    this.#problems.push(fileProblem(FILE_INCOMPLETE, location, message, { severity: "warn", repair }));
  }
}

/** The region of zones such as `eu-central-1a` or `us-west-2-lax-1a`. Null unless there is exactly one region. */
function regionOf(zones: readonly string[]): string | null {
  const regions = new Set(zones.map((zone) => /^[a-z]{2,4}(-[a-z]+)+-\d+/.exec(zone)?.[0] ?? ""));
  const [region = ""] = regions;
  return regions.size === 1 && region !== "" ? region : null;
}
