/** etcd through the Talos API, where people have no certificate for etcd itself. An endpoint is a machine's address. */
import type { EtcdEndpointStatus, ListedMember } from "./output.ts";
import { parseEtcdStatus, parseMembers } from "../talos/output.ts";
import { TalosError, type Talosctl } from "../talos/talosctl.ts";

/** Of the machines that answer; each is asked by itself. Throws what the first one said, where none does. */
export async function statusByTalos(
  talos: Talosctl,
  endpoints: readonly string[],
): Promise<EtcdEndpointStatus[]> {
  const answers = await Promise.allSettled(
    endpoints.map(async (endpoint) => {
      const [status, { running }] = await Promise.all([
        talos.run(["etcd", "status"], endpoint, LOOK_SECONDS),
        talos.configs(endpoint),
      ]);
      // Without its id the member would look like one of another cluster.
      if (running === null) throw new TalosError(`${endpoint} did not return its machine config`);
      return parseEtcdStatus(status, endpoint, running.clusterId);
    }),
  );
  const found = answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
  const failed = answers.find((answer) => answer.status === "rejected");
  if (found.length === 0 && failed !== undefined) throw failed.reason;
  return found;
}

const LOOK_SECONDS = 20;

/** As the first of these machines that says anything has it. */
export async function membersByTalos(
  talos: Talosctl,
  endpoints: readonly string[],
): Promise<readonly ListedMember[]> {
  let failed: unknown = new Error("no machine of the control plane is known");
  for (const endpoint of endpoints) {
    try {
      return parseMembers(await talos.run(["etcd", "members"], endpoint, LOOK_SECONDS));
    } catch (error) {
      failed = error;
    }
  }
  throw failed;
}
