/**
 * Reaches etcd through 127.0.0.1. The certificates that kOps issues name that address, but not the machine's own (etcd-manager,
 * pkg/etcd/pki.go, `addAltNames`), and etcdctl has no flag for the expected name. TLS stays end to end and is verified against the CA.
 */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { isAddress } from "../../analysis/etcd/urls.ts";
import { errorText } from "../../analysis/support/text.ts";

const LOOPBACK = "127.0.0.1";

/** Calls `work` with a local endpoint instead of each HTTPS address. Its result or error names the original endpoints. */
export async function viaLoopback(
  endpoints: readonly string[],
  work: (endpoints: readonly string[]) => Promise<string>,
): Promise<string> {
  const relays = new Map<string, Relay>();
  const restore = (text: string): string =>
    text.replace(/127\.0\.0\.1:\d+/gu, (host) => relays.get(host)?.target.host ?? host);
  try {
    const local: string[] = [];
    for (const endpoint of endpoints) {
      const url = URL.parse(endpoint);
      if (url?.protocol !== "https:" || url.hostname === LOOPBACK || !isAddress(endpoint)) {
        local.push(endpoint);
        continue;
      }
      const relay = new Relay(url);
      const host = await relay.listen();
      relays.set(host, relay);
      local.push(`https://${host}`);
    }
    return restore(await work(local));
  } catch (error) {
    if (error instanceof Error && error.constructor === Error) {
      const causes = [...relays.values()].flatMap(({ failure }) => failure ?? []);
      error.message = [restore(error.message), ...causes].join("\n");
    }
    throw error;
  } finally {
    for (const relay of relays.values()) relay.close();
  }
}

class Relay {
  readonly target: URL;
  /** The last network error, which the client sees only as a closed connection. */
  failure: string | undefined;
  readonly #sockets: Socket[] = [];
  readonly #server = createServer((client) => {
    const { hostname, port } = this.target;
    const remote = connect({ host: hostname.replace(/^\[|\]$/gu, ""), port: Number(port || 443) });
    this.#sockets.push(client, remote);
    client.on("error", () => remote.destroy());
    remote.on("error", (error) => {
      this.failure = errorText(error);
      client.destroy();
    });
    client.setNoDelay().pipe(remote.setNoDelay()).pipe(client);
  });

  constructor(target: URL) {
    this.target = target;
  }

  /** Returns `HOST:PORT`. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, LOOPBACK), "listening");
    return `${LOOPBACK}:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
