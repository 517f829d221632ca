/** Identifies an old or new machine in command specs, and probes its API server. */
import { connect } from "node:net";
import { z } from "zod";
import { expandHome, type Access } from "../connect.ts";
import { runProcess } from "../process.ts";

export const MachineRef = z.strictObject({
  /** The name of its Node and of its etcd member. */
  node: z.string(),
  address: z.string(),
});
export type MachineRef = z.output<typeof MachineRef>;

/** The DNS name and port of the API servers. */
export const ApiEndpoint = z.strictObject({ name: z.string(), port: z.number().int() });
export type ApiEndpoint = z.output<typeof ApiEndpoint>;

const CONNECT_MS = 1_000;
const REQUEST_SECONDS = 20;

/** Whether the port accepts connections. An API server accepts them even without etcd. */
export async function listens(address: string, port: number): Promise<boolean> {
  return await new Promise((resolve) => {
    const socket = connect({ host: address, port });
    const end = (open: boolean) => () => {
      socket.destroy();
      resolve(open);
    };
    socket.setTimeout(CONNECT_MS, end(false));
    socket.on("connect", end(true));
    socket.on("error", end(false));
  });
}

/** Whether the API server at this address is ready, wherever its DNS name points. */
export async function isReadyAt(
  context: { readonly signal: AbortSignal; readonly document: { readonly cluster: Access } },
  address: string,
  { name, port }: ApiEndpoint,
): Promise<boolean> {
  const { kubeconfig, context: kubeContext } = context.document.cluster;
  const argv = [
    "kubectl",
    `--kubeconfig=${expandHome(kubeconfig)}`,
    `--context=${kubeContext}`,
    `--server=https://${address}:${port}`,
    `--tls-server-name=${name}`,
    `--request-timeout=${REQUEST_SECONDS}s`,
    "get",
    "--raw=/readyz",
  ];
  return (await runProcess(argv, { signal: context.signal, timeoutSeconds: REQUEST_SECONDS * 2 })).code === 0;
}
