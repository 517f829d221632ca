import { lossOf } from "../../analysis/engine/losses.ts";
import { isMemberGroup } from "../../analysis/engine/members.ts";
import { violation, type Rule } from "../rule.ts";

export const noDeleteBeforeReplace: Rule = {
  name: "no-delete-before-replace",
  description: "A resource that carries traffic or data does not set `deleteBeforeReplace`.",
  why: "the resource is missing until its replacement works, and stays missing if the creation fails (pulumi/pulumi#16629, pulumi/pulumi#2167)",
  repair:
    "remove `deleteBeforeReplace`; declare the new resource under another name, switch its users over, and remove the old one in a later stage",
  limits:
    "resources that the engine deletes first because they have a fixed name; `commands/review` finds those in the preview's steps (docs/ci.md)",
  resource: (one) => {
    const loss = lossOf(one.type);
    // Control-plane members are covered by one-member-at-a-time.
    if (loss === null || !one.opts.deleteBeforeReplace || isMemberGroup(one)) return [];
    return [
      violation(
        one,
        `${one.type} '${one.name}' has \`deleteBeforeReplace: true\`: if it is replaced, ${loss}`,
      ),
    ];
  },
};
