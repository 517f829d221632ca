/** Finds a secret in text, also inside base64 and gzip, as user data is encoded. */
import { constants, gunzipSync } from "node:zlib";

export function reveals(text: string, secret: string): boolean {
  if (text.includes(secret)) return true;
  return (text.match(/[A-Za-z0-9+/]{24,}/gu) ?? []).some((word) => decode(word).includes(secret));
}

function decode(word: string): Buffer {
  const bytes = Buffer.from(word, "base64");
  // A preview may cut a long value short, so a truncated stream is read as far as it goes.
  return word.startsWith("H4sI") ? gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }) : bytes;
}
