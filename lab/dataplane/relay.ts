/** Carries the bytes of one connection, and how each side ends it. */
import { connect, type Socket } from "node:net";

/** Both directions were ended by FIN. */
const ended = (socket: Socket): boolean => socket.readableEnded && socket.writableFinished;

/**
 * Joins `client` with a new connection to the target. An orderly end of one side (FIN) is passed on and leaves the other
 * direction open; everything else (a reset, a target that refuses, a side that is ended from here) resets both.
 */
export function relay(client: Socket, target: { readonly host: string; readonly port: number }): void {
  joinBoth(client, connect({ ...target, allowHalfOpen: true, noDelay: true }));
}

/** The same for a connection that is there already; both sockets must allow half open. */
export function joinBoth(client: Socket, server: Socket): void {
  join(client, server);
  join(server, client);
}

function join(from: Socket, to: Socket): void {
  from.pipe(to);
  passReset(from, to);
}

/** Resets `to` if `from` closes without an orderly end. */
export function passReset(from: Socket, to: Socket): void {
  from.on("error", () => {
    // `close` follows.
  });
  from.on("close", () => {
    if (!ended(from) && !to.destroyed) to.resetAndDestroy();
  });
}
