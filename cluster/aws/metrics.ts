/** Reads recent values of CloudWatch metrics. */
import { paginateGetMetricData, type MetricStat } from "@aws-sdk/client-cloudwatch";
import type { AwsSession } from "./session.ts";

const MINUTES = 3;
/** The API's limit (CloudWatch API reference, GetMetricData). */
const QUERIES_PER_CALL = 500;
const ID = "flows";

/** Returns each metric's highest one-minute value in the last minutes, or null if it has no data. */
export async function readPeaks(
  session: AwsSession,
  metrics: readonly Omit<MetricStat, "Period">[],
): Promise<(number | null)[]> {
  const queries = metrics.map((metric, index) => ({
    Id: `${ID}${index}`,
    MetricStat: { ...metric, Period: 60 },
  }));
  const peaks = new Map<string, number>();
  const now = Date.now();
  for (let first = 0; first < queries.length; first += QUERIES_PER_CALL) {
    const pages = await session.pages("cloudwatch:GetMetricData", (options) =>
      paginateGetMetricData(
        { client: session.cloudWatch },
        {
          StartTime: new Date(now - MINUTES * 60_000),
          EndTime: new Date(now),
          MetricDataQueries: queries.slice(first, first + QUERIES_PER_CALL),
        },
        options,
      ),
    );
    for (const { Id = "", Values = [] } of pages.flatMap(({ MetricDataResults = [] }) => MetricDataResults))
      if (Values.length > 0) peaks.set(Id, Math.max(peaks.get(Id) ?? 0, ...Values));
  }
  return queries.map(({ Id }) => peaks.get(Id) ?? null);
}
