/** Unpacks user data so that it can be searched. */
import { isUtf8 } from "node:buffer";
import { gunzipSync } from "node:zlib";

const MAX_DEPTH = 4;
const MAX_BYTES = 4 * 1024 * 1024;
/** Base64, which MIME and YAML wrap into long lines. */
const BASE64 =
  /(?:[A-Za-z0-9+/]{60,}\r?\n[ \t]*)+(?:(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?(?=$|["']))?|[A-Za-z0-9+/]{10,}/gm;

/**
 * Returns the text, followed by the text of every part in base64, with or without gzip. Those are the encodings of MIME parts,
 * cloud-init's `write_files` and kOps' `compressUserData`. Ignition's data URLs also use percent-encoding (RFC 2397).
 */
export function unpackUserData(bytes: Buffer, depth = 0): string {
  const plain = gunzipped(bytes);
  // Any long word looks like base64.
  if (depth > 0 && !isUtf8(plain)) return "";
  const text = plain
    .toString("utf8")
    .replaceAll(/%([0-7][0-9a-f])/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)))
    .replaceAll(/\\[nrt]/g, "\n");
  const parts = depth < MAX_DEPTH ? (text.match(BASE64) ?? []) : [];
  return [text, ...parts.map((part) => unpackUserData(Buffer.from(part, "base64"), depth + 1))].join("\n");
}

function gunzipped(bytes: Buffer): Buffer {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: MAX_BYTES });
  } catch {
    return bytes;
  }
}
