/** Things that serve: a Service that an `up` waits for (PUL-09), and what is deleted before its replacement is made (PUL-06). */
import { describe, expect, test } from "vitest";
import type { ResourceView } from "../../policies/view.ts";
import { reports } from "./judge.ts";
import { resource, UNKNOWN, urn } from "./program.ts";

const provider = (version?: string): ResourceView =>
  resource({
    urn: urn("pulumi:providers:kubernetes", "cluster"),
    custom: false,
    props: { clusterIdentifier: "lab", ...(version === undefined ? {} : { version }) },
  });

const service = (spec: Record<string, unknown>, metadata: Record<string, unknown> = {}): ResourceView =>
  resource({ urn: urn("kubernetes:core/v1:Service", "db"), props: { metadata, spec } });

const workload = (app: unknown, more: Partial<ResourceView> = {}): ResourceView =>
  resource({
    urn: urn("kubernetes:apps/v1:Deployment", "web"),
    props: { metadata: { name: "web" }, spec: { template: { metadata: { labels: { app } } } } },
    ...more,
  });

const advised = (...views: readonly ResourceView[]): string[] =>
  reports(views, "advisory").map(({ rule, message }) => `${rule}: ${message.split("\n")[0]}`);

describe("service-waits", () => {
  const headless = service({ clusterIP: "None", selector: { app: "db" } });
  const manual = service({ ports: [{ port: 5432 }] });

  test.each([
    ["headless, for a StatefulSet", headless, "3.29.1", "3.30.0"],
    ["without selector, with endpoints by hand", manual, "4.16.0", "4.17.0"],
    ["without a pod to select", service({ selector: { app: "web" } }), "4.16.0", "v4.25.0"],
  ])("%s", (_, one, old, mended) => {
    expect(advised(provider(old), one)).toEqual([
      expect.stringMatching(/^service-waits: the provider .* may wait for Service 'db'/) as string,
    ]);
    expect(advised(provider(mended), one)).toEqual([]);
    expect(advised(provider(), one)[0]).toContain("a provider of unknown version");
  });

  test.each([
    ["its wait is skipped", service({ selector: null }, { annotations: { "pulumi.com/skipAwait": "true" } })],
    ["it only gives a name", service({ type: "ExternalName", externalName: "db.example" })],
    ["it is headless and selects nothing", service({ clusterIP: "None" })],
    ["what it selects is not known yet", service({ selector: UNKNOWN })],
  ])("nothing is said where %s", (_, one) => {
    expect(advised(provider("3.0.0"), one)).toEqual([]);
  });

  test("pods that come before it, or beside it, will be there", () => {
    const web = service({ selector: { app: "web" } });
    expect(advised(provider("4.0.0"), web, workload("web"))).toEqual([]);
    expect(advised(provider("4.0.0"), web, workload("web", { dependencies: [web.urn] }))).toHaveLength(1);
    expect(advised(provider("4.0.0"), web, workload("other"))).toHaveLength(1);
  });
});

describe("no-delete-before-replace", () => {
  const declared = (type: string, deleteBeforeReplace: boolean): ResourceView =>
    resource({
      urn: urn(type, "ingress"),
      opts: { protect: false, ignoreChanges: [], additionalSecretOutputs: [], deleteBeforeReplace },
    });

  test.each(["aws:lb/listener:Listener", "aws:route53/record:Record", "aws:ebs/volume:Volume"])(
    "%s",
    (type) => {
      expect(reports([declared(type, true)])[0]?.message).toContain(
        "has `deleteBeforeReplace: true`: if it is replaced,",
      );
      expect(reports([declared(type, false)])).toEqual([]);
    },
  );

  test("a Command may be", () => {
    expect(reports([declared("command:remote:CopyToRemote", true)])).toEqual([]);
  });
});
