/** Whether two VPCs can be connected: by the ranges that the config tells, and by those that the VPCs really have. */
import type { AwsFacts } from "../aws.ts";
import { encapsulationFindings } from "../traffic/encapsulation.ts";
import { refuse, type Finding } from "../finding.ts";
import { rangeFindings } from "../vpc/range-findings.ts";
import { sameRange } from "../vpc/ranges.ts";
import { vpcsNamed } from "../vpc/select.ts";
import { CONFIG_ROOT, type RangeSettings } from "../vpc/settings.ts";
import { check, type Check } from "./check.ts";

/** A range that was added to a VPC later is easily left out of a config, and then overlaps unseen. */
const untold = (aws: AwsFacts, settings: RangeSettings): Finding[] =>
  (["old", "new"] as const).flatMap((side) =>
    vpcsNamed(aws, settings[side].name).flatMap(({ id, cidrs }) =>
      cidrs
        .filter((cidr) => !settings[side].cidrs.some((told) => sameRange(told, cidr)))
        .map((cidr) =>
          refuse(
            "RANGE-UNTOLD",
            `${CONFIG_ROOT}.${side}.cidrs`,
            `${cidr} of ${id} is not among them`,
            "an overlap is found only between ranges that are told, secondary ones too",
            `add ${cidr}`,
          ),
        ),
    ),
  );

export const NETWORK_CHECKS: readonly Check[] = [
  check("ranges", ["connect-vpcs"], ["ranges"], ({ ranges }) =>
    ranges === undefined ? [] : rangeFindings(ranges, CONFIG_ROOT),
  ),
  check("ranges-told", ["connect-vpcs"], ["ranges", "vpcs"], ({ ranges, aws }) =>
    ranges === undefined || aws === undefined ? [] : untold(aws, ranges),
  ),
  check("encapsulation", ["connect-vpcs"], ["ranges", "objects"], ({ ranges, objects = [] }) =>
    ranges?.podsAreVpcAddresses === true ? [] : encapsulationFindings(objects),
  ),
];
