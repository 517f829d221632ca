import { INPUT_VARIABLE } from "../../analysis/documents/command.ts";
import { isCommand } from "../documents.ts";
import { keysOf, read } from "../reading.ts";
import { undecided, violation, type Rule, type Verdict } from "../rule.ts";
import { isSecret } from "../secrets.ts";
import { secretIn, secretName } from "../secret-text.ts";
import type { ResourceView } from "../view.ts";

const TEXTS = ["create", "update", "delete", "stdin"] as const;

/** The fields of ConnectionArgs in @pulumi/command 1.2. A proxy has the same fields except `proxy`. */
const CONNECTION: ReadonlySet<string> = new Set([
  "agentSocketPath",
  "dialErrorLimit",
  "host",
  "hostKey",
  "password",
  "perDialTimeout",
  "port",
  "privateKey",
  "privateKeyPassword",
  "proxy",
  "user",
]);
const CREDENTIALS = ["password", "privateKey", "privateKeyPassword"] as const;

/** Values of `logging` that keep the stream off the log. */
const SILENT = { stdout: ["none", "stderr"], stderr: ["none", "stdout"] } as const;

export const noSecretsInCommands: Rule = {
  name: "no-secrets-in-commands",
  description:
    "No Command contains a key, token or password in plain text, or prints output that it declares secret.",
  why: "plain inputs and script output appear in previews, logs and the state (pulumi/pulumi-command#773, #111, #260)",
  repair:
    "pass the value as a secret (`config.requireSecret`, `pulumi.secret`), or read it in the script from a file or a secret store",
  limits:
    "plain values that the SDK marks secret automatically, which in Node.js includes the whole `connection` of a remote Command. A provider that rejects a field may also print it before any policy runs",
  looksAtSecrets: true,
  resource: (one) => [
    ...(isCommand(one) ? [...scriptVerdicts(one), ...environmentVerdicts(one), ...loggingVerdicts(one)] : []),
    ...(one.type.startsWith("command:remote:")
      ? [...connectionVerdicts(one, ["connection"]), ...connectionVerdicts(one, ["connection", "proxy"])]
      : []),
  ],
};

function scriptVerdicts(one: ResourceView): Verdict[] {
  return TEXTS.flatMap((property) => textVerdicts(one, [property]));
}

function environmentVerdicts(one: ResourceView): Verdict[] {
  const whole = read(one, "environment");
  // Even the variable names are unknown.
  if (whole.state === "unknown" && whole.property === "environment")
    return textVerdicts(one, ["environment"]);
  return (
    keysOf(one, "environment")
      // This is another command's stdout, which is already in the state. It is checked during `up`, once it is known.
      .filter((name) => name !== INPUT_VARIABLE || read(one, "environment", name).state === "known")
      .flatMap((name) => {
        const path = ["environment", name];
        const found = textVerdicts(one, path);
        const reading = read(one, ...path);
        if (found.length > 0 || reading.state !== "known" || !secretName(name, reading.value)) return found;
        return requireSecret(one, path, "a secret, judging by its name,");
      })
  );
}

function textVerdicts(one: ResourceView, path: readonly string[]): Verdict[] {
  const reading = read(one, ...path);
  if (reading.state === "absent") return [];
  if (one.secrets !== null && isSecret(one.secrets, path)) return [];
  if (reading.state === "unknown") return [undecided(one, reading.property)];
  const kind = typeof reading.value === "string" ? secretIn(reading.value) : null;
  return kind === null ? [] : requireSecret(one, path, kind);
}

/** Reports a value that is not marked secret, without quoting it. */
function requireSecret(one: ResourceView, path: readonly string[], kind: string): Verdict[] {
  const property = path.join(".");
  if (one.secrets === null)
    return [undecided(one, `${property} (looks like ${kind}: whether it is marked secret)`)];
  if (isSecret(one.secrets, path)) return [];
  return [violation(one, `'${one.name}' has what looks like ${kind} in plain text in \`${property}\``)];
}

function connectionVerdicts(one: ResourceView, path: readonly string[]): Verdict[] {
  const property = path.join(".");
  const keys = keysOf(one, ...path);
  if (keys.length === 0) {
    const reading = read(one, ...path);
    return reading.state === "unknown" ? [undecided(one, reading.property)] : [];
  }
  return [
    ...keys
      .filter((key) => !CONNECTION.has(key))
      .map((key) =>
        violation(
          one,
          `'${one.name}' has an unknown field \`${property}.${key}\`: the provider's error would print the whole connection, including its key`,
          `remove \`${property}.${key}\`; the fields are ${[...CONNECTION].join(", ")}`,
        ),
      ),
    ...CREDENTIALS.filter((key) => keys.includes(key)).flatMap((key) =>
      requireSecret(one, [...path, key], `a credential`),
    ),
  ];
}

/** A stream that is secret in the state is still printed while the command runs. */
function loggingVerdicts(one: ResourceView): Verdict[] {
  const secret = (["stdout", "stderr"] as const).filter((stream) =>
    one.opts.additionalSecretOutputs.includes(stream),
  );
  if (secret.length === 0) return [];
  const logging = read(one, "logging");
  if (logging.state === "unknown") return [undecided(one, logging.property)];
  const value = logging.state === "known" ? logging.value : "stdoutAndStderr";
  return secret
    .filter((stream) => !SILENT[stream].some((silent) => silent === value))
    .map((stream) =>
      violation(
        one,
        `'${one.name}' declares its ${stream} secret (additionalSecretOutputs), but prints it while it runs`,
        'set `logging: "none"`',
      ),
    );
}
