/** One machine of the old or new place, as the commands on it take it. */
import { connect } from "node:net";
import { z } from "zod";
import { expandHome, type Access } from "../connect.ts";
import { runProcess } from "../process.ts";

export const MachineRef = z.strictObject({
  /** Its Node, and its name in etcd. */
  node: z.string(),
  address: z.string(),
});
export type MachineRef = z.output<typeof MachineRef>;

/** Where API servers listen, and by which name they are called. */
export const ApiPlace = z.strictObject({ name: z.string(), port: z.number().int() });
export type ApiPlace = z.output<typeof ApiPlace>;

const ANSWER_MS = 1_000;
const ASK_SECONDS = 20;

/** Somebody takes connections there: an API server without its etcd does so too. */
export async function listens(address: string, port: number): Promise<boolean> {
  return await new Promise((resolve) => {
    const socket = connect({ host: address, port });
    const end = (open: boolean) => () => {
      socket.destroy();
      resolve(open);
    };
    socket.setTimeout(ANSWER_MS, end(false));
    socket.on("connect", end(true));
    socket.on("error", end(false));
  });
}

/** This very API server says that it is ready, whatever its name leads to. */
export async function isReadyAt(
  context: { readonly signal: AbortSignal; readonly document: { readonly cluster: Access } },
  address: string,
  { name, port }: ApiPlace,
): Promise<boolean> {
  const { kubeconfig, context: of } = context.document.cluster;
  const argv = [
    "kubectl",
    `--kubeconfig=${expandHome(kubeconfig)}`,
    `--context=${of}`,
    `--server=https://${address}:${port}`,
    `--tls-server-name=${name}`,
    `--request-timeout=${ASK_SECONDS}s`,
    "get",
    "--raw=/readyz",
  ];
  return (await runProcess(argv, { signal: context.signal, timeoutSeconds: ASK_SECONDS * 2 })).code === 0;
}
