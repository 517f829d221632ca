/** The text of `migrate --help`. */
import { ACTIONS, CONFIG_ACTIONS, isAction, usageOf } from "./actions.ts";

const actions = Object.entries({ ...ACTIONS, ...CONFIG_ACTIONS }).flatMap(([name, does]) => [
  `  ${isAction(name) ? usageOf(name) : name === "stage" ? "stage [--name STAGE]" : name}`,
  `      ${does}`,
]);

export const HELP = `migrate check: checks whether an action is safe, from files and without access to the cluster. It changes nothing.

  node commands/migrate/main.ts check ACTION [OPTIONS] FILE…

Actions and their options:
${actions.join("\n")}

Options for all actions:
  --complete     the files are a full dump: a Kubernetes kind that is in no file counts as absent from the cluster
  --partial      report checks that these files cannot decide, but do not fail because of them
  --json FILE    also write the findings as JSON; - writes to standard output instead of the table
  --sarif FILE   like --json, but in SARIF 2.1.0, for annotations in code review

FILE is a file, a folder (without its subfolders), or - for standard input. The format is detected from the content:
  kubectl get KIND… -A -o json     one kind or many; also YAML, manifests, and raw API lists
  kubectl version -o json
  etcdctl member list -w json, endpoint status --cluster -w json, endpoint health --cluster -w json
  an etcd snapshot, and the evidence of the command that took it (out/evidence/STAGE/snapshot-….json)
  aws ec2, autoscaling, elb, elbv2 describe-… and aws route53 list-… --output json
  aws elbv2 describe-target-health (put the target group's name in the file name)
  aws route53 list-resource-record-sets (put the zone's id in the file name)
  pulumi preview --json; pulumi stack export
  openssl s_client -connect HOST:6443 </dev/null     the names in an API server's certificate
  Pulumi.STACK.yaml
A manifest given with a dump is treated as a planned change: the dumped object gets its settings and keeps its status.

Examples:
  # Dump everything except Secrets and events, then check a drain of two nodes
  kubectl get "$(kubectl api-resources --verbs=list -o name | grep -vE '^(secrets|events)' | paste -sd, -)" -A -o json > cluster.json
  kubectl version -o json > version.json
  node commands/migrate/main.ts check drain --nodes old-1,old-2 --complete cluster.json version.json

  # May this etcd member leave?
  etcdctl member list -w json > members.json
  etcdctl endpoint health --cluster -w json > health.json
  node commands/migrate/main.ts check leave-member --member srv-old members.json health.json

  # In CI: validate a stack's settings, with annotations
  node commands/migrate/main.ts check config --sarif config.sarif Pulumi.prod.yaml

  # Judge the gate of the configured stage from a folder of dumps
  node commands/migrate/main.ts check stage --complete Pulumi.prod.yaml dumps/

Exit status 0: passed. 1: refused, on hold, or not decided. 2: wrong options, or a file cannot be read.
`;
