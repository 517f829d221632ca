/** A `pulumi` on PATH that answers from files and writes down what it is asked, for the commands that people run. */
import { execFile } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { devNull } from "node:os";
import path from "node:path";
import { afterwards } from "../cluster/cleanup.ts";
import { NAMESPACE, SAMPLE } from "../config/vpc-sample.ts";
import { temporaryFolder } from "./context.ts";
import type { Wire } from "./recover-kit.ts";

const ROOT = path.resolve(import.meta.dirname, "../..");

const PULUMI = `#!/bin/sh
cd "$(dirname "$0")" || exit 9
echo "$*" >> log
case "$1 $2" in
  "stack export") cat state.json ;;
  "config --json") cat config.json ;;
  "stack import") exit 0 ;;
  "config set-all") exit 0 ;;
  *) echo "error: no such stack" >&2; exit 255 ;;
esac
`;

/** Starts a local endpoint that drops every connection. */
export async function deadEndpoint(): Promise<string> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  afterwards(() => {
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

interface Ended {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export class PulumiBench {
  readonly dir = temporaryFolder();
  readonly #command: string;

  /** @param command  file of the one that is run */
  constructor(command: string, creating: readonly Wire[], vpc: Readonly<Record<string, unknown>> = SAMPLE) {
    this.#command = command;
    const operations = creating.map((resource) => ({ type: "creating", resource }));
    this.#write("state.json", { version: 3, deployment: { resources: [], pending_operations: operations } });
    const plain = (value: string) => ({ value, secret: false });
    this.#write("config.json", {
      [`${NAMESPACE}:plan`]: plain("vpc"),
      [`${NAMESPACE}:stage`]: plain("baseline"),
      [`${NAMESPACE}:out`]: plain(path.join(this.dir, "out")),
      [`${NAMESPACE}:cluster`]: plain(JSON.stringify({ name: "prod", kubeconfig: "x", context: "x" })),
      [`${NAMESPACE}:vpc`]: plain(JSON.stringify(vpc)),
    });
    writeFileSync(path.join(this.dir, "pulumi"), PULUMI);
    chmodSync(path.join(this.dir, "pulumi"), 0o755);
  }

  #write(name: string, value: unknown): void {
    writeFileSync(path.join(this.dir, name), JSON.stringify(value));
  }

  run(...args: string[]): Promise<Ended> {
    // No AWS credentials, so that the SDK uses neither the developer's account nor the instance metadata service.
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("AWS_"))),
      AWS_CONFIG_FILE: devNull,
      AWS_SHARED_CREDENTIALS_FILE: devNull,
      AWS_EC2_METADATA_DISABLED: "true",
      PATH: `${this.dir}${path.delimiter}${process.env["PATH"] ?? ""}`,
    };
    return new Promise((resolve) => {
      const child = execFile(
        process.execPath,
        [this.#command, ...args],
        { cwd: ROOT, env },
        (error, stdout, stderr) => {
          resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
        },
      );
      child.stdin?.end();
    });
  }

  /** Calls of pulumi that change something. */
  get changes(): string[] {
    const log = readFileSync(path.join(this.dir, "log"), "utf8").trim().split("\n");
    return log.filter((line) => /^((stack )?import|config set-all) /.test(line));
  }
}
