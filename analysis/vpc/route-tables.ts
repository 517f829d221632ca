import type { AwsFacts, RouteTableFacts, VpcFacts } from "../aws.ts";

/** The route tables with associated subnets, and the main table if any subnet has no association. */
export function tablesInUse({ routeTables, subnets }: AwsFacts, vpc: VpcFacts): RouteTableFacts[] {
  const tables = routeTables.filter(({ vpcId }) => vpcId === vpc.id);
  const associated = new Set(tables.flatMap(({ subnetIds }) => subnetIds));
  const rest = subnets.some(({ vpcId, id }) => vpcId === vpc.id && !associated.has(id));
  return tables.filter(({ main, subnetIds }) => subnetIds.length > 0 || (main && rest));
}
