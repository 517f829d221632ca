const { enableCompileCache, flushCompileCache } = require("node:module");

// The rules load every command and stage, so the compiled code is cached. NODE_COMPILE_CACHE overrides the folder.
// The cache is flushed after loading, because Node would otherwise write it on exit, and a killed pack writes nothing.
enableCompileCache(`${__dirname}/../node_modules/.cache/policies`);

// Pulumi registers ts-node for `require` in every policy pack (@pulumi/pulumi, run-policy-pack/run.js). ts-node type-checks
// at each start and rejects imports that end in `.ts`. `import()` bypasses it, so Node strips the types itself.
// Pulumi awaits the exported promise, so a pack that fails to load fails the preview.
module.exports = import("./pack.ts").finally(flushCompileCache);
