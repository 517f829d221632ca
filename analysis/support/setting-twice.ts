import { defineRule } from "../finding.ts";

export const SETTING_TWICE = defineRule({
  code: "SETTING-TWICE",
  severity: "refuse",
  rule: "each DNS name, CIDR, IAM policy or volume is listed once, because the plan handles every entry separately",
  repair: "remove the duplicate",
});
