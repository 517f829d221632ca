import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { ROOT } from "../docs/example.ts";

// Policy packs and `migrate check` load every stage and command to read their facts.
it("the stages and commands load neither Pulumi nor the AWS SDK", async () => {
  const script = `
    import { registerHooks } from "node:module";
    registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });
    await import("./plans/outline.ts");
    await import("./commands/registry.ts");`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script], {
    cwd: ROOT,
  });
  expect(stdout).toContain("plans/vpc/stages/drain.ts");
  expect(stdout.split("\n").filter((url) => /\/@(pulumi|aws-sdk)\//u.test(url))).toEqual([]);
});
