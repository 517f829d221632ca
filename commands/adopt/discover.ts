/** Reads an unknown cluster and its AWS account, and drafts a config of copy mode. */
import { existsSync } from "node:fs";
import path from "node:path";
import { draftConfig, type Choices } from "../../analysis/discovery/config.ts";
import { regionOf } from "../../analysis/discovery/machines.ts";
import { foreignHosts } from "../../analysis/discovery/names.ts";
import { errorText } from "../../analysis/support/text.ts";
import { shellWord } from "../../analysis/support/shell.ts";
import { instanceIdOf } from "../../analysis/vpc/select.ts";
import {
  ConnectError,
  connectionFinding,
  expandHome,
  openCluster,
  type Access,
} from "../../cluster/connect.ts";
import { queryDns } from "../../cluster/dns.ts";
import { newKubeConfig } from "../../cluster/kube-config.ts";
import { surveyCluster } from "../../cluster/survey.ts";

/**
 * Finds the file that has the context. The current context is never used implicitly.
 * @param files  one path or a list, as in KUBECONFIG
 * @throws Error that lists the contexts
 */
export function chooseContext(files: string, context: string | undefined): Access {
  const all = files
    .split(path.delimiter)
    .filter((file) => existsSync(expandHome(file)))
    .flatMap((kubeconfig) => contextsIn(kubeconfig).map((name) => ({ kubeconfig, context: name })));
  const chosen = all.find((one) => one.context === context);
  if (chosen !== undefined) return chosen;
  if (all.length === 0)
    throw new Error(`'${files}' is missing or has no context. Name a kubeconfig with KUBECONFIG=FILE.`);
  const problem =
    context === undefined ? "This stack has no config yet." : `'${files}' has no context '${context}'.`;
  const options = all.map((one) => `\n  CONTEXT=${shellWord(one.context)}`).join("");
  throw new Error(`${problem} To read a cluster, run \`make adopt\` again with one of:${options}`);
}

function contextsIn(file: string): string[] {
  const config = newKubeConfig();
  try {
    config.loadFromFile(expandHome(file));
  } catch (error) {
    // The remaining lines quote the file, which holds credentials.
    const [reason = ""] = errorText(error).split("\n");
    throw new Error(`'${file}' cannot be read as a kubeconfig: ${reason}`, { cause: error });
  }
  return config.getContexts().map(({ name }) => name);
}

export async function discover(
  choices: Choices,
  signal: AbortSignal,
  say: (line: string) => void,
): Promise<Record<string, unknown>> {
  say(`Reading the cluster of context '${choices.context}'.`);
  const cluster = await surveyCluster(openCluster(choices)).catch((error: unknown) => {
    const finding = connectionFinding(error);
    throw finding === undefined ? error : new ConnectError(finding);
  });
  const region = regionOf(cluster);
  say(`Reading AWS in ${region}, and all hosted zones.`);
  const { surveyAccount } = await import("../../cluster/aws/survey.ts");
  const instanceIds = cluster.nodes.flatMap((node) => instanceIdOf(node) ?? []);
  const account = await surveyAccount({ region, endpoint: choices.endpoint }, instanceIds, signal);
  const questions = { names: foreignHosts(cluster, account), resolvers: [...(choices.resolvers ?? [])] };
  return draftConfig({ cluster, account, answers: await queryDns(questions, signal) }, choices);
}
