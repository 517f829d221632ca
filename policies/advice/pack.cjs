// See ../pack.cjs for the reasons.
const { enableCompileCache, flushCompileCache } = require("node:module");

enableCompileCache(`${__dirname}/../../node_modules/.cache/policies`);
module.exports = import("./pack.ts").finally(flushCompileCache);
