/** Detects secrets in text. Reports the kind of secret, never its value. */

const KINDS: readonly (readonly [kind: string, pattern: RegExp])[] = [
  ["a private key", /-----BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY-----/],
  ["a bootstrap token", /\b[a-z0-9]{6}\.(?=[a-z]*[0-9])[a-z0-9]{16}\b/],
  ["an AWS access key", /\b(?:AKIA|ASIA)[0-9A-Z]{16}\b/],
  ["a GitHub token", /\b(?:gh[pousr]_[A-Za-z0-9]{36,}|github_pat_[A-Za-z0-9_]{22,})/],
  ["a Slack token", /\bxox[abprs]-[A-Za-z0-9-]{10,}/],
  ["a Vault token", /\bhv[sb]\.[A-Za-z0-9_-]{20,}/],
  ["a Pulumi token", /\bpul-[0-9a-f]{40}\b/],
  ["an age key", /\bAGE-SECRET-KEY-1[0-9A-Z]{20,}/],
  ["a signed token (JWT)", /\beyJ[A-Za-z0-9_-]{8,}\.eyJ[A-Za-z0-9_-]{8,}\.[A-Za-z0-9_-]*/],
  ["a bearer token", /\bbearer\s+(?![$<{])[A-Za-z0-9._~+/=-]{12,}/i],
  ["a password in a URL", /:\/\/[^/\s:@$<{"']+:(?![$<{])[^/\s:@"']{3,}@/],
];

/**
 * Matches `password=…`, `"token": "…"` and `--client-secret …`, starting at the keyword. The name's prefix is read
 * separately, because a prefix in the pattern would be retried at every letter of a long text.
 */
const NAMED =
  /(?:password|passwd|passphrase|secret|token|api[_-]?key|private[_-]?key|client-key-data|access[_-]?key)(?<rest>[A-Za-z0-9_-]{0,40})(?:\\?["'])?(?<sign>\s{0,3}[:=]\s{0,3}|\s{1,3})(?:\\?["'])?(?<value>[^\s"'\\,;})]{6,})/gi;

/** An ARN is only a reference, although it may contain `secretsmanager:…` or `secret:…`. */
const ARN = /\barn:aws[a-z-]*:[^\s"'\\,;})]*/g;

export function secretIn(text: string): string | null {
  for (const [kind, pattern] of KINDS) if (pattern.test(text)) return kind;
  if (encodedPrivateKey(text)) return "a private key (base64)";
  const plain = text.replace(ARN, "arn");
  for (const { groups, index } of plain.matchAll(NAMED)) {
    const { rest = "", sign = "", value = "" } = groups ?? {};
    const prefix = /[A-Za-z0-9_-]*$/.exec(plain.slice(Math.max(0, index - 40), index))?.[0] ?? "";
    // `--token VALUE` is an option; `the token of …` is a sentence.
    const assigned = sign.trim() !== "" || prefix.startsWith("-");
    // Helm charts use `existingSecret` for the name of a Secret.
    const refers = isReferenceName(rest) || /existing$/i.test(prefix);
    if (assigned && isLiteral(value) && !refers) return "a password or token";
  }
  return null;
}

/** Whether a variable holds a secret itself rather than a reference to one. */
export function secretName(name: string, value: unknown): boolean {
  const hasKeyword = /(password|passwd|passphrase|secret|token|api_?key|private_?key|access_?key)/i.test(
    name,
  );
  return hasKeyword && !isReferenceName(name) && typeof value === "string" && isLiteral(value);
}

/** Names for a secret's location, issuer, length or lifetime. `stdin` covers `docker login --password-stdin REGISTRY`. */
const isReferenceName = (name: string): boolean =>
  /(file|path|dir|name|namespace|ref|url|uri|arn|id|ttl|type|stdin|issuer|audience|length|lifetime|seconds)$/i.test(
    name,
  );

/** False for variables, placeholders, lists, paths (`@FILE` for curl and vault), and values too short to be secrets. */
function isLiteral(value: string): boolean {
  return (
    value.length >= 6 &&
    !/^([$<{([`~./*]|@[^@]*[./])/.test(value) &&
    !/^(true|false|null|none|undefined|required|optional|file:.*|[a-z]+:\/\/.*)$/i.test(value)
  );
}

/** Base64-encoded PEM keys and certificates start the same way, so the header has to be decoded. */
function encodedPrivateKey(text: string): boolean {
  return [...text.matchAll(/LS0tLS1CRUdJTi[A-Za-z0-9+/]{10,}/g)].some(([encoded]) =>
    Buffer.from(encoded.slice(0, 64), "base64").toString("latin1").includes("PRIVATE KEY"),
  );
}
