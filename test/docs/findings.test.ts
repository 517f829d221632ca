import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { page, ROOT } from "./example.ts";

test("docs/findings.md lists every rule, and no code is declared twice", async () => {
  // A separate process, because the catalogue holds the rules of every module that was ever loaded.
  const { stdout } = await promisify(execFile)(process.execPath, ["test/docs/finding-reference.ts"], {
    cwd: ROOT,
  });
  expect(page("docs/findings.md"), "run `make docs`").toBe(stdout);
});
