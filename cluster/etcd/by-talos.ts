/** Reads etcd through the Talos API, for users without an etcd client certificate. Endpoints are machine addresses. */
import type { EtcdEndpointStatus, ListedMember } from "./output.ts";
import { parseEtcdStatus, parseMembers } from "../talos/output.ts";
import { TalosError, type Talosctl } from "../talos/talosctl.ts";

/** Queries each machine separately and omits those that fail. Throws the first error if all fail. */
export async function statusByTalos(
  talos: Talosctl,
  endpoints: readonly string[],
): Promise<EtcdEndpointStatus[]> {
  const answers = await Promise.allSettled(
    endpoints.map(async (endpoint) => {
      const [status, { running }] = await Promise.all([
        talos.run(["etcd", "status"], endpoint, READ_SECONDS),
        talos.configs(endpoint),
      ]);
      // Without the cluster id, the member would seem to belong to another cluster.
      if (running === null) throw new TalosError(`${endpoint} did not return its machine config`);
      return parseEtcdStatus(status, endpoint, running.clusterId);
    }),
  );
  const found = answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
  const failed = answers.find((answer) => answer.status === "rejected");
  if (found.length === 0 && failed !== undefined) throw failed.reason;
  return found;
}

const READ_SECONDS = 20;

/** Returns the member list from the first machine that answers. */
export async function membersByTalos(
  talos: Talosctl,
  endpoints: readonly string[],
): Promise<readonly ListedMember[]> {
  let failed: unknown = new Error("no control plane machine is known");
  for (const endpoint of endpoints) {
    try {
      return parseMembers(await talos.run(["etcd", "members"], endpoint, READ_SECONDS));
    } catch (error) {
      failed = error;
    }
  }
  throw failed;
}
