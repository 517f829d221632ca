import { expect, it } from "vitest";
import { withSecrets } from "../../analysis/recovery/secrets.ts";
import { readState } from "../../analysis/recovery/state.ts";
import { judge } from "../../analysis/recovery/verdict.ts";

it("an imported launch template gets its encrypted user data back", () => {
  const userData = {
    "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
    ciphertext: "v1:a",
  };
  const plain = { name: "nodes", userData: "hunter2" };
  const resource = { urn: "a", type: "aws:ec2/launchTemplate:LaunchTemplate", inputs: plain, outputs: plain };
  const pending = { type: "creating", resource: { ...resource, inputs: { userData } } };
  const text = JSON.stringify({
    deployment: { resources: [resource, { ...resource, urn: "b" }], pending_operations: [pending] },
  });
  expect(readState(withSecrets(text, judge(readState(text), new Map()))).resources).toMatchObject([
    { inputs: { name: "nodes", userData }, outputs: { name: "nodes", userData } },
    { inputs: plain, outputs: plain },
  ]);
});
