/** Checks that two VPCs can be connected, using both the configured CIDRs and the actual ones. */
import type { AwsFacts } from "../aws.ts";
import { encapsulationFindings } from "../traffic/encapsulation.ts";
import { defineRule, type Finding } from "../finding.ts";
import { rangeFindings } from "../vpc/range-findings.ts";
import { sameRange } from "../vpc/ranges.ts";
import { vpcsNamed } from "../vpc/select.ts";
import { CONFIG_ROOT, type RangeSettings } from "../vpc/settings.ts";
import { check, type Check } from "./check.ts";

const RANGE_UNTOLD = defineRule({
  code: "RANGE-UNTOLD",
  severity: "refuse",
  rule: "the config must list every CIDR of a VPC, including secondary ones, because only listed CIDRs are checked for overlaps",
  repair: "add the CIDR to the config",
});

const unlistedCidrFindings = (aws: AwsFacts, settings: RangeSettings): Finding[] =>
  (["old", "new"] as const).flatMap((side) =>
    vpcsNamed(aws, settings[side].name).flatMap(({ id, cidrs }) =>
      cidrs
        .filter((cidr) => !settings[side].cidrs.some((listed) => sameRange(listed, cidr)))
        .map((cidr) =>
          RANGE_UNTOLD(`${CONFIG_ROOT}.${side}.cidrs`, `${cidr} of ${id} is not listed`, {
            repair: `add ${cidr}`,
          }),
        ),
    ),
  );

export const NETWORK_CHECKS: readonly Check[] = [
  check("ranges", ["connect-vpcs"], ["ranges"], ({ ranges }) => rangeFindings(ranges, CONFIG_ROOT)),
  check("ranges-told", ["connect-vpcs"], ["ranges", "aws.vpcs"], ({ ranges, aws }) =>
    aws === undefined ? [] : unlistedCidrFindings(aws, ranges),
  ),
  check("encapsulation", ["connect-vpcs"], ["ranges", "objects"], ({ ranges, objects }) =>
    ranges.podsAreVpcAddresses ? [] : encapsulationFindings(objects),
  ),
];
