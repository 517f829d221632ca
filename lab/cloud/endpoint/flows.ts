/**
 * CloudWatch's metrics of Network Load Balancers, answered from the data plane: moto would keep what was published, but
 * not in the lab's scaled time. A question for the last three minutes looks at the last three minutes divided by the
 * factor.
 *
 * AWS: Elastic Load Balancing, Network Load Balancers, "CloudWatch metrics": AWS/NetworkELB, ActiveFlowCount and
 * NewFlowCount, dimension LoadBalancer = the end of its ARN. Classic Load Balancers: AWS/ELB, dimension LoadBalancerName.
 */
import type { LabFlows } from "../view.ts";
import type { Answer } from "./answer.ts";
import { items, number, text, type AwsRequest, type Params } from "./request.ts";

/** For each namespace, the dimension that names the load balancer. */
const DIMENSIONS: Readonly<Record<string, string>> = {
  "AWS/NetworkELB": "LoadBalancer",
  "AWS/ELB": "LoadBalancerName",
};
/** With TCP listeners, RequestCount counts connections. Other metrics have no data. */
const METRICS: Readonly<Record<string, "active" | "new" | "healthy">> = {
  "AWS/NetworkELB ActiveFlowCount": "active",
  "AWS/NetworkELB NewFlowCount": "new",
  "AWS/ELB EstimatedALBActiveConnectionCount": "active",
  "AWS/ELB EstimatedALBNewConnectionCount": "new",
  "AWS/ELB HealthyHostCount": "healthy",
  "AWS/ELB RequestCount": "new",
};
const namespaceOf = (stat: Params | undefined): string => text(stat, "Metric", "Namespace") ?? "";

/** Longer than anybody looks back, at any factor. */
const KEEP = 2_000;

interface Sample {
  readonly at: number;
  readonly flows: readonly LabFlows[];
}

/** `net/name/id` of an ARN. */
export function dimensionOf(arn: string): string {
  return arn.slice(arn.indexOf(":loadbalancer/") + ":loadbalancer/".length);
}

export class FlowMetrics {
  readonly #factor: number;
  #samples: Sample[] = [];

  constructor(factor: number) {
    this.#factor = factor;
  }

  record(flows: readonly LabFlows[]): void {
    this.#samples.push({ at: Date.now(), flows });
    if (this.#samples.length > KEEP) this.#samples = this.#samples.slice(-KEEP / 2);
  }

  /** The answer to GetMetricData or GetMetricStatistics about these metrics in JSON; undefined: somebody else's. */
  answer(request: AwsRequest): Answer | undefined {
    if (request.protocol !== "json" || request.operation !== "GetMetricData") return undefined;
    const queries = items(request.params, "MetricDataQueries");
    const stats = queries.map((query) => items(query, "MetricStat")[0]);
    if (!stats.every((stat) => namespaceOf(stat) in DIMENSIONS)) return undefined;
    const from = momentOf(request.params, "StartTime");
    const to = momentOf(request.params, "EndTime");
    const results = queries.map((query, index) => {
      const stat = stats[index];
      const points = this.#points(stat, from, to);
      return {
        Id: text(query, "Id") ?? "",
        Label: text(query, "Label") ?? text(stat, "Metric", "MetricName") ?? "",
        Timestamps: points.map(([at]) => at / 1000),
        Values: points.map(([, value]) => value),
        StatusCode: "Complete",
      };
    });
    return {
      status: 200,
      contentType: "application/x-amz-json-1.0",
      body: JSON.stringify({ MetricDataResults: results, Messages: [] }),
    };
  }

  /** One value a period, the newest first, as CloudWatch gives them by default. */
  #points(stat: Params | undefined, from: number, to: number): [number, number][] {
    const now = Date.now();
    const period = (number(stat, "Period") ?? 60) * 1000;
    const metric = text(stat, "Metric", "MetricName") ?? "";
    const counted = METRICS[`${namespaceOf(stat)} ${metric}`];
    if (counted === undefined) return [];
    const dimension = items(stat, "Metric", "Dimensions").find(
      (one) => text(one, "Name") === DIMENSIONS[namespaceOf(stat)],
    );
    const wanted = text(dimension, "Value");
    const periods = new Map<number, number[]>();
    for (const { at, flows } of this.#samples) {
      const flow = flows.find((one) => dimensionOf(one.loadBalancer) === wanted);
      const told = now - (now - at) * this.#factor;
      if (flow === undefined || told < from || told > to) continue;
      const start = told - (told % period);
      const value = flow[counted];
      // AWS reports RequestCount only if it is not zero.
      if (value === undefined || (metric === "RequestCount" && value === 0)) continue;
      periods.set(start, [...(periods.get(start) ?? []), value]);
    }
    const reduce = statistic(text(stat, "Stat") ?? "Average");
    return [...periods].sort(([a], [b]) => b - a).map(([start, values]) => [start, reduce(values)]);
  }
}

function statistic(name: string): (values: readonly number[]) => number {
  const sum = (values: readonly number[]): number => values.reduce((total, one) => total + one, 0);
  switch (name) {
    case "Maximum":
      return (values) => Math.max(...values);
    case "Minimum":
      return (values) => Math.min(...values);
    case "Sum":
      return sum;
    case "SampleCount":
      return (values) => values.length;
    default:
      return (values) => sum(values) / values.length;
  }
}

/** Times are seconds since 1970 in JSON 1.0; a client may write ISO 8601 too. */
function momentOf(params: Params, name: string): number {
  const value = text(params, name) ?? "";
  const seconds = Number(value);
  return Number.isNaN(seconds) ? Date.parse(value) : seconds * 1000;
}
