import { isCommand } from "../documents.ts";
import { read } from "../reading.ts";
import { undecided, violation, type Rule } from "../rule.ts";

export const noReversingDelete: Rule = {
  name: "no-reversing-delete",
  description: "A Command has no `delete` script, unless it is deleted before it is replaced.",
  why: "a replacement runs the new `create` first and the old `delete` last, which undoes the `create` (pulumi/pulumi#2877, pulumi/pulumi-command#189)",
  repair:
    "remove `delete` and undo the change in a separate stage; or set `deleteBeforeReplace: true` and accept that the object is briefly missing",
  resource: (one) => {
    if (!isCommand(one) || one.opts.deleteBeforeReplace) return [];
    const script = read(one, "delete");
    if (script.state === "unknown") return [undecided(one, script.property)];
    if (script.state === "absent" || script.value === "") return [];
    return [
      violation(
        one,
        `Command '${one.name}' has a \`delete\` script, which a replacement runs after the new \`create\``,
      ),
    ];
  },
};
