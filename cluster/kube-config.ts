/**
 * Loads the official library's kubeconfig reader without its 700 generated models. They are unused, and loading them takes
 * half of a command's startup time (docs/benchmarks.md).
 */
import { createRequire, registerHooks } from "node:module";
import type { KubeConfig } from "@kubernetes/client-node";

const READER = "@kubernetes/client-node/dist/config.js";
/** Stubs the reader's imports from the models, which only `makeApiClient` uses. */
const NO_MODELS = "data:text/javascript,export const createConfiguration = null, ServerConfiguration = null;";

interface Reader {
  readonly KubeConfig: new () => KubeConfig;
}
let reader: Reader | undefined;

/** Returns an empty config for `loadFromFile` to fill. Its `makeApiClient` does not work. */
export function newKubeConfig(): KubeConfig {
  reader ??= load();
  return new reader.KubeConfig();
}

function load(): Reader {
  const hooks = registerHooks({
    resolve: (specifier, context, next) =>
      specifier === "./gen/index.js" && context.parentURL?.endsWith(READER) === true
        ? { url: NO_MODELS, shortCircuit: true }
        : next(specifier, context),
  });
  try {
    return createRequire(import.meta.url)(READER) as Reader;
  } finally {
    hooks.deregister();
  }
}
