/** A listener that terminates TLS and passes plain TCP to its target. */
import { X509Certificate } from "node:crypto";
import { connect, type Socket } from "node:net";
import { duplexPair } from "node:stream";
import { createSecureContext, TLSSocket, type SecureContext } from "node:tls";
import type { KeyPair } from "../cloud/view.ts";
import { passReset } from "./relay.ts";

interface Loaded {
  readonly context: SecureContext;
  readonly certificate: X509Certificate;
}

const cache = new WeakMap<KeyPair, Loaded>();

function load(pair: KeyPair): Loaded {
  const loaded = cache.get(pair) ?? {
    context: createSecureContext(pair),
    certificate: new X509Certificate(pair.cert),
  };
  cache.set(pair, loaded);
  return loaded;
}

/** SNI chooses among the certificates, and the first is the default. Without any, the handshake fails. */
export function relayTls(
  client: Socket,
  target: { readonly host: string; readonly port: number },
  certificates: readonly KeyPair[],
): void {
  const loaded = certificates.map(load);
  // A TLSSocket would take over the client's handle, and the lab must still be able to reset that connection.
  const [outer, inner] = duplexPair();
  const secure = new TLSSocket(inner, {
    isServer: true,
    secureContext: loaded[0]?.context,
    SNICallback: (name, done) => {
      done(null, loaded.find(({ certificate }) => certificate.checkHost(name) !== undefined)?.context);
    },
  });
  const server = connect({ ...target, allowHalfOpen: true, noDelay: true });
  client.pipe(outer).pipe(client);
  secure.pipe(server).pipe(secure);
  passReset(client, server);
  passReset(server, client);
  for (const stream of [secure, outer]) stream.on("error", () => client.destroy());
  client.once("close", () => {
    secure.destroy();
    server.destroy();
  });
}
