import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { decide } from "../../analysis/discovery/draft.ts";
import { UNDECIDED } from "../../analysis/finding.ts";
import { replaceConfigFile, settingsIn, withSettings } from "../../commands/adopt/config-file.ts";
import { chooseContext } from "../../commands/adopt/discover.ts";
import { obstacleReport } from "../../commands/adopt/obstacles.ts";
import { withCleanup } from "../cluster/cleanup.ts";
import { temporaryFolder } from "../commands/context.ts";
import { PulumiBench } from "../commands/pulumi-bench.ts";

withCleanup();

function fileWith(text: string): string {
  const file = path.join(temporaryFolder(), "file.yaml");
  writeFileSync(file, text);
  return file;
}

describe("a generated config file", () => {
  it.each(["", "config:\n", "config: {}\n", "config:\n  aws:profile: work\n"])(
    "keeps what `pulumi stack init` wrote, and %j",
    (rest) => {
      const head = "# ours\nsecretsprovider: passphrase\nencryptionsalt: v1:a+b=:v1:c/d==\n";
      expect(settingsIn(head + rest, "file").values).toEqual({});
      const kept = rest.includes("aws") ? rest : "config:\n";
      expect(withSettings(head + rest, { plan: "vpc" })).toBe(
        `${head}${kept}  cluster-migration:plan: vpc\n`,
      );
    },
  );

  it.each(["no", "1_000", "true", "*.example.com", "a: b # c", "x\nstage: drain", "x\rstage: drain"])(
    "keeps %j as text",
    (value) => {
      const text = withSettings("", { out: decide(value, value, ` ${value}`) });
      expect(parse(text, { version: "1.1" })).toEqual({ config: { "cluster-migration:out": value } });
    },
  );

  it.each(["a: [", "some notes", "config: 1"])("does not take %j for an empty config", (text) => {
    expect(() => settingsIn(text, "file")).toThrow("file is not");
  });

  it("does not replace a file that changed in the meantime", () => {
    const file = fileWith("encryptionsalt: new\n");
    expect(() => {
      replaceConfigFile(file, "", "config: {}");
    }).toThrow("nothing was written");
    expect(readFileSync(file, "utf8")).toBe("encryptionsalt: new\n");
  });

  it("never replaces a config", async () => {
    const file = fileWith("config: { plan: upgrade }\n");
    const ended = await new PulumiBench("commands/adopt/main.ts", []).run(
      "--config-file",
      file,
      "--kubeconfig",
      file,
      "--context",
      "x",
      "--write",
    );
    expect(ended.code).toBe(1);
    expect(ended.stderr).toContain("never overwritten");
    expect(readFileSync(file, "utf8")).toBe("config: { plan: upgrade }\n");
  });

  it("names the kubeconfig that has the context, or lists the contexts", () => {
    const files = ["one", "two words"].map((name) =>
      fileWith(JSON.stringify({ contexts: [{ name, context: { cluster: "c" } }] })),
    );
    const list = files.join(path.delimiter);
    expect(chooseContext(list, "two words").kubeconfig).toBe(files[1]);
    expect(() => chooseContext(list, undefined)).toThrow("CONTEXT=one\n  CONTEXT='two words'");
  });

  it("is followed by the findings and the next steps", () => {
    const checked = { stack: "move", configFile: undefined, text: "", saved: true };
    expect(obstacleReport([UNDECIDED("etcd", "was not read")], checked)).toMatch(
      /repair: fix the other[^]*1 finding blocks[^]*1\. .*make adopt STACK=move\n/,
    );
    expect(obstacleReport([], { ...checked, saved: false })).toMatch(/Nothing blocks.*\n {2}1\. .*WRITE=1/);
  });
});
