/** Looks for an installed program: its variable, then PATH, then the cache. */
import { accessSync, constants, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { cacheOf, lookInCache, setting, type Cache } from "./cache.ts";
import type { Pin, ToolId } from "./pins.ts";
import { ProbeMemory } from "./probe.ts";

export interface Located {
  id: ToolId;
  /** The program's file name, without folder. */
  name: string;
  /** As the program reports it, without a leading "v". "unknown" if it cannot be asked and is not from the cache. */
  version: string;
  /** Absolute. */
  path: string;
  source: "variable" | "path" | "cache" | "downloaded" | "built";
}

export type Lookup =
  | { readonly kind: "found"; readonly located: Located }
  | { readonly kind: "missing" }
  /** The variable names something that cannot serve. */
  | { readonly kind: "refused"; readonly problem: string };

function found({ id, name }: Pin, version: string, path: string, source: Located["source"]): Lookup {
  return { kind: "found", located: { id, name, version, path, source } };
}

function isExecutableFile(path: string): boolean {
  try {
    if (!statSync(path).isFile()) return false;
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Every executable of that name on PATH, in order, each file once. */
export function onPath(name: string, env: NodeJS.ProcessEnv): string[] {
  const paths = new Map<string, string>();
  // An empty entry of PATH means the current folder; a program is not taken from wherever one happens to be.
  for (const folder of (env["PATH"] ?? "").split(delimiter).filter((one) => one !== "")) {
    const path = resolve(folder, name);
    if (!isExecutableFile(path)) continue;
    const real = realpathSync(path);
    if (!paths.has(real)) paths.set(real, path);
  }
  return [...paths.values()];
}

/** Where Pulumi's CLI installs the plugin of exactly this version (pulumi/pulumi, sdk/go/common/workspace). */
function installedPlugin(pin: Pin, env: NodeJS.ProcessEnv): string[] {
  if (pin.query.kind !== "plugin") return [];
  const home = setting(env, "PULUMI_HOME") ?? join(setting(env, "HOME") ?? homedir(), ".pulumi");
  const folder = `${pin.name.replace(/^pulumi-/, "")}-v${pin.version}`;
  const path = join(home, "plugins", folder, pin.name);
  return isExecutableFile(path) ? [path] : [];
}

async function fromVariable(
  pin: Pin,
  memory: ProbeMemory,
  env: NodeJS.ProcessEnv,
): Promise<Lookup | undefined> {
  const value = setting(env, pin.variable);
  if (value === undefined) return undefined;
  const path = resolve(value);
  const wanted = `needs ${pin.name} ${pin.fits.text}; correct or unset ${pin.variable}`;
  const refuse = (what: string): Lookup => ({
    kind: "refused",
    problem: `${pin.variable}=${value}: ${what}; ${wanted}`,
  });
  if (!isExecutableFile(path)) return refuse("there is no executable file");
  if (pin.query.kind === "none") return found(pin, "unknown", path, "variable");
  const answer = await memory.ask(path, pin.query);
  if (answer.kind === "broken") return refuse(answer.reason);
  if (!pin.fits.accepts(answer.version)) return refuse(`it is version ${answer.text}`);
  return found(pin, answer.text, path, "variable");
}

async function fromPath(
  pin: Pin,
  memory: ProbeMemory,
  env: NodeJS.ProcessEnv,
  note: (line: string) => void,
): Promise<Lookup | undefined> {
  for (const path of [...onPath(pin.name, env), ...installedPlugin(pin, env)]) {
    if (pin.query.kind === "none") return found(pin, "unknown", path, "path");
    const answer = await memory.ask(path, pin.query);
    if (answer.kind === "broken") {
      note(`${pin.id}: passed over ${path}: it ${answer.reason}`);
    } else if (!pin.fits.accepts(answer.version)) {
      note(`${pin.id}: passed over ${path}: version ${answer.text}, needs ${pin.fits.text}`);
    } else {
      return found(pin, answer.text, path, "path");
    }
  }
  return undefined;
}

async function fromCache(pin: Pin, cache: Cache, note: (line: string) => void): Promise<Lookup> {
  const state = await lookInCache(cache, pin);
  if (state.kind === "damaged") note(`${pin.id}: the cache's copy is damaged: ${state.reason}`);
  return state.kind === "hit" ? found(pin, state.manifest.version, state.path, "cache") : { kind: "missing" };
}

/** Looks for each tool without installing any. */
export async function survey(
  pins: readonly Pin[],
  env: NodeJS.ProcessEnv,
  note: (line: string) => void,
): Promise<Map<ToolId, Lookup>> {
  const cache = cacheOf(env);
  const memory = new ProbeMemory(cache, env);
  const find = async (pin: Pin): Promise<Lookup> =>
    (await fromVariable(pin, memory, env)) ??
    (await fromPath(pin, memory, env, note)) ??
    fromCache(pin, cache, note);
  const lookups = await Promise.all(pins.map(async (pin) => [pin.id, await find(pin)] as const));
  await memory.save();
  return new Map(lookups);
}
