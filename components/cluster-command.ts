import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { INPUT_VARIABLE, type CommandDocument, type CommandResult } from "../analysis/documents/command.ts";

export interface ClusterCommandArgs {
  /** A plain value, so that previews and policies show what will run. */
  readonly document: CommandDocument;
  /** Standard output of an earlier command that this one is bound to, e.g. the snapshot it relies on. */
  readonly input?: pulumi.Input<string>;
  /** A change runs the command again. */
  readonly triggers: readonly (string | number)[];
}

/** Everything that could make the engine run a command again. */
const INPUTS = [
  "create",
  "update",
  "delete",
  "stdin",
  "environment",
  "triggers",
  "dir",
  "interpreter",
  "logging",
];

/**
 * Runs one command against the live cluster and records its evidence. The command is safe to run again. It has no `delete`
 * step, because a replacement would run that step last and undo the new state.
 */
export class ClusterCommand extends pulumi.ComponentResource {
  readonly name: string;
  /** Use this custom resource in `dependsOn` to wait for the command. */
  readonly resource: local.Command;
  /** Raw standard output, to pass to another command as `input`. */
  readonly stdout: pulumi.Output<string>;
  readonly evidence: pulumi.Output<CommandResult["evidence"]>;

  constructor(name: string, args: ClusterCommandArgs, opts?: pulumi.ComponentResourceOptions) {
    super("cluster-migration:index:ClusterCommand", name, {}, opts);
    this.name = name;
    this.resource = new local.Command(
      name,
      {
        // Prefers the Node in node_modules, which can strip types. `$PWD` keeps local paths out of the state.
        create: 'PATH="$PWD/node_modules/.bin:$PATH" exec node commands/main.ts',
        stdin: JSON.stringify(args.document),
        environment: args.input === undefined ? {} : { [INPUT_VARIABLE]: args.input },
        triggers: [...args.triggers],
        logging: "stderr",
      },
      pulumi.mergeOptions({ parent: this }, args.document.history ? { ignoreChanges: INPUTS } : {}),
    );
    this.stdout = this.resource.stdout;
    this.evidence = this.stdout.apply((text) => (JSON.parse(text) as CommandResult).evidence);
    this.registerOutputs({ evidence: this.evidence });
  }
}
