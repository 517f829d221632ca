/** Reads the subject alternative names of an API server's certificate from a TLS handshake. */
import { connect } from "node:tls";

const TIMEOUT_MS = 10_000;

/**
 * The certificate is not verified, because no request is sent and the names are only reported.
 * @param name  the SNI name, because a server may have several certificates
 * @returns null if nothing answers
 */
export async function servedNames(
  address: string,
  port: number,
  name: string,
  signal: AbortSignal,
): Promise<readonly string[] | null> {
  signal.throwIfAborted();
  return await new Promise((resolve) => {
    const socket = connect({ host: address, port, servername: name, rejectUnauthorized: false }, () => {
      end(namesOf(socket.getPeerCertificate().subjectaltname));
    });
    const end = (names: readonly string[] | null): void => {
      signal.removeEventListener("abort", stop);
      socket.destroy();
      resolve(names);
    };
    const stop = (): void => {
      end(null);
    };
    signal.addEventListener("abort", stop, { once: true });
    socket.setTimeout(TIMEOUT_MS, stop);
    socket.on("error", stop);
  });
}

/** `DNS:api.example.com, IP Address:10.0.0.1` */
const namesOf = (text: string | undefined): string[] =>
  (text ?? "").split(", ").flatMap((part) => /^(?:DNS|IP Address):(.+)$/.exec(part)?.[1] ?? []);
