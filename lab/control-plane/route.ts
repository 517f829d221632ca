/**
 * This machine's route into the lab's VPCs, for programs that connect by themselves. AWS says 10.b.c.d, and in the lab that
 * address listens at 127.b.c.d: a program gets its arguments mapped on the way in, and what it prints on the way back.
 */
import { chmod } from "node:fs/promises";
import { writeAtomic } from "../cluster/files.ts";
import { NODE_TUNING } from "../engine/environment.ts";

/**
 * Writes a script in place of a program. Commands call these often: without an address of the VPCs among the arguments
 * the script only becomes the program.
 * @param octets  the second one of each VPC's range
 */
export async function writeRouted(path: string, program: string, octets: readonly number[]): Promise<void> {
  await writeAtomic(path, script(program, octets), 0o755);
  await chmod(path, 0o755);
}

function script(program: string, octets: readonly number[]): string {
  const quoted = `'${program.replaceAll("'", "'\\''")}'`;
  const into = octets.map((octet) => `set -- "\${@//\\/\\/10.${octet}./\\/\\/127.${octet}.}"`);
  const back = `s#127\\.(${octets.join("|")})\\.([0-9]+\\.[0-9]+)#10.\\1.\\2#g`;
  return `#!/usr/bin/env bash
# The lab's addresses 10.b.c.d listen at 127.b.c.d; the program knows only what AWS says.
before="$*"
${into.join("\n")}
[ "$*" = "$before" ] && exec ${quoted} "$@"
{
  ${quoted} "$@" 2>&1 >&3 3>&- | sed -u -E '${back}' >&2 3>&-
  exit "\${PIPESTATUS[0]}"
} 3>&1 | sed -u -E '${back}'
exit "\${PIPESTATUS[0]}"
`;
}

/**
 * Gives `net.connect` the same route in the Node processes that start from now on, for the program's relay to etcd.
 * @param path  where to write the CommonJS module that they preload
 * @returns a function that ends this
 */
export async function routeNode(path: string, octets: readonly number[]): Promise<() => void> {
  await writeAtomic(
    path,
    `const net = require("node:net");
const { connect } = net;
const routed = (host) => host.replace(/^10(?=\\.(${octets.join("|")})\\.)/, "127");
net.connect = (to, ...rest) => connect(typeof to?.host === "string" ? { ...to, host: routed(to.host) } : to, ...rest);
require("node:module").syncBuiltinESMExports();
`,
  );
  const before = process.env["NODE_OPTIONS"];
  process.env["NODE_OPTIONS"] = `${before ?? NODE_TUNING} --require=${JSON.stringify(path)}`;
  return () => {
    if (before === undefined) delete process.env["NODE_OPTIONS"];
    else process.env["NODE_OPTIONS"] = before;
  };
}
