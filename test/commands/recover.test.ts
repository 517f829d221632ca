/** After a killed `up`: what goes into the state, what is forgotten, and what a person has to say. */
import { describe, expect, it } from "vitest";
import type { Candidate } from "../../analysis/recovery/verdict.ts";
import { NameError } from "../../commands/recover/recover.ts";
import { COMMAND, pendingNames, stage, TEMPLATE, urnOf, VPC, wire, type Wire } from "./recover-kit.ts";

const TAGS = { Name: "new", KubernetesCluster: "prod" };
const pending = (name = "vpc", more: Partial<Wire> = {}): Wire =>
  wire(VPC, name, { inputs: { cidrBlock: "10.1.0.0/16", tags: TAGS }, ...more });
const made = (id: string, more: Partial<Candidate> = {}): Candidate => ({
  id,
  importId: id,
  tags: { ...TAGS, more: "of others" },
  unique: false,
  ...more,
});
const idOf = (resources: readonly Wire[], name: string): string | undefined =>
  resources.find(({ urn }) => urn.endsWith(`::${name}`))?.id;

describe("a create that was cut short", () => {
  it("goes into the state where AWS has done it, behind all that was there, and its note goes", async () => {
    const { engine, run, files } = stage([wire(VPC, "old", { id: "vpc-1" })], [pending()], () => [
      made("vpc-1"),
      made("vpc-2"),
    ]);
    const before = engine.resources;
    const whole = await engine.exported();
    expect(await run()).toBe("clean");
    expect(engine.resources.slice(0, -1)).toEqual(before);
    expect(engine.resources.at(-1)).toMatchObject({ urn: urnOf(VPC, "vpc"), id: "vpc-2" });
    expect(pendingNames(engine)).toEqual([]);
    expect(files.get("before.json")).toBe(whole);
  });

  it("of a security group is ended: AWS's default egress rule would stand in the way of the program's", async () => {
    const defaultEgress = { groupId: "sg-1", ruleId: "sgr-1" };
    const group = wire("aws:ec2/securityGroup:SecurityGroup", "group");
    const { engine, run, dropped, lines } = stage([], [group], () => [
      made("sg-1", { unique: true, defaultEgress }),
    ]);
    expect(await run({ agreed: () => Promise.resolve(false) })).toBe("declined");
    expect(dropped).toEqual([]);
    expect(await run()).toBe("clean");
    expect(dropped).toEqual(["sgr-1"]);
    expect(idOf(engine.resources, "group")).toBe("sg-1");
    expect(lines[0]).toContain("without AWS's default egress rule");
  });

  it("is forgotten where AWS has nothing, after a second look", async () => {
    const { engine, run, looks } = stage([], [pending()], () => [made("vpc-9", { tags: { Name: "new" } })]);
    const before = engine.resources;
    expect(await run()).toBe("clean");
    expect(engine.resources).toEqual(before);
    expect(engine.log).toEqual(["replace"]);
    expect(looks).toEqual([["vpc"], ["vpc"]]);
  });

  it("is found by the second look, where AWS is late to tell of it", async () => {
    let later = false;
    const { engine, run } = stage([], [pending()], () => (later ? [made("vpc-2")] : []));
    await run({
      wait: () => {
        later = true;
        return Promise.resolve();
      },
    });
    expect(idOf(engine.resources, "vpc")).toBe("vpc-2");
  });

  it("of a command is no matter: it runs again, and AWS is not asked", async () => {
    const { engine, run, looks, lines } = stage(
      [],
      [wire(COMMAND, "drain-drain-workers")],
      () => "not asked",
    );
    expect(await run()).toBe("clean");
    expect(looks).toEqual([]);
    expect(pendingNames(engine)).toEqual([]);
    expect(lines[0]).toContain("runs again");
  });

  it("in the place of one that was deleted for it makes the state know the new one, and not the former", async () => {
    const former = wire(VPC, "a", {
      id: "one",
      pendingReplacement: true,
      inputs: { zone: "old" },
      outputs: { zone: "old", size: 1, __pulumi_raw_state_delta: { obj: {} } },
    });
    const asked = wire(VPC, "a", { inputs: { zone: "new", __defaults: [] } });
    const candidate = { id: "one", importId: "one", tags: {}, unique: true };
    const killed = stage([former, wire(COMMAND, "after", { id: "c" })], [asked], () => [candidate]);
    expect(await killed.run()).toBe("clean");
    expect(killed.engine.log).toEqual(["replace", `refresh ${former.urn}`]);
    const known = killed.engine.resources.find(({ urn }) => urn === former.urn);
    expect(known).toMatchObject({ id: "one", inputs: { zone: "new" }, outputs: { zone: "new", size: 1 } });
    expect(known).not.toHaveProperty("pendingReplacement");
    expect(known).not.toHaveProperty("outputs.__pulumi_raw_state_delta");
    expect(killed.engine.resources.map(({ urn }) => urn).slice(-2)).toEqual([
      former.urn,
      urnOf(COMMAND, "after"),
    ]);
  });

  it("that the state has meanwhile leaves its note only", async () => {
    const { engine, run } = stage([wire(VPC, "vpc", { id: "vpc-2" })], [pending(), pending()], () => [
      made("vpc-2"),
    ]);
    const before = engine.resources;
    expect(await run()).toBe("clean");
    expect(engine.resources).toEqual(before);
    expect(engine.log).toEqual(["replace"]);
  });
});

describe("not decided, and nothing changed:", () => {
  const CASES: readonly [string, Wire[], Wire[], readonly Candidate[] | string, RegExp][] = [
    ["two that fit", [], [pending()], [made("vpc-2"), made("vpc-3")], /AWS has 2 matches: vpc-2, vpc-3/],
    [
      "one that fits two creates",
      [],
      [pending("one"), pending("two")],
      [made("vpc-2")],
      /vpc-2 also matches two/,
    ],
    [
      "a second one beside that of the state",
      [wire(VPC, "vpc", { id: "vpc-2" })],
      [pending()],
      [made("vpc-2"), made("vpc-3")],
      /the state has it as vpc-2, but AWS also has vpc-3/,
    ],
    [
      "somebody else's with its name",
      [],
      [wire(TEMPLATE, "vpc", { inputs: { name: "prod-a", tags: TAGS } })],
      [made("lt-1", { unique: true, tags: {} })],
      /lt-1 has the same name, but different tags/,
    ],
    [
      "a record that leads elsewhere",
      [],
      [wire("aws:route53/record:Record", "vpc")],
      [made("Z1_a_CNAME", { unique: true, differs: "points to elsewhere" })],
      /Z1_a_CNAME has the same name, but points to elsewhere/,
    ],
    ["a type that nobody knows", [], [pending()], "cannot search", /cannot search/],
  ];

  it.each(CASES)("%s", async (_, resources, creating, found, says) => {
    // A command that could be forgotten waits as well: with one left open the next `up` is not safe.
    const { engine, run, lines } = stage(resources, [wire(COMMAND, "gate"), ...creating], () => found);
    const before = await engine.exported();
    expect(await run()).toBe("undecided");
    expect(await engine.exported()).toBe(before);
    expect(engine.log).toEqual([]);
    expect(lines.join("\n")).toMatch(says);
    expect(lines.at(-1)).toMatch(/--made '(vpc|two)=ID' {3}or {3}--not-made '(vpc|two)'/);
  });
});

describe("a person's answer", () => {
  const two = () => [made("vpc-2"), made("vpc-3")];

  it("decides, by name or by URN", async () => {
    const { engine, run } = stage([], [pending("a"), pending("b")], two);
    const userAnswers = new Map([
      ["a", "vpc-3"],
      [urnOf(VPC, "b"), null],
    ]);
    expect(await run({ userAnswers })).toBe("clean");
    expect(idOf(engine.resources, "a")).toBe("vpc-3");
    expect(idOf(engine.resources, "b")).toBeUndefined();
  });

  it.each([
    ["of a create that there is not", "c", /no create of 'c' is pending/],
    ["that could mean two", "a", /several creates of 'a' are pending/],
    ["that nobody asked for", "gate", /'gate' needs no answer/],
  ])("%s is refused", async (_, name, says) => {
    const creating = [pending("a"), wire(TEMPLATE, "a"), wire(COMMAND, "gate")];
    const { engine, run } = stage([], creating, two);
    const run1 = run({ userAnswers: new Map([[name, "vpc-2"]]) });
    await expect(run1).rejects.toThrow(says);
    await expect(run1).rejects.toBeInstanceOf(NameError);
    expect(engine.log).toEqual([]);
  });

  it("'no' changes nothing", async () => {
    const { engine, run } = stage([], [pending()], () => []);
    expect(await run({ agreed: () => Promise.resolve(false) })).toBe("declined");
    expect(pendingNames(engine)).toEqual(["vpc"]);
  });
});

it("keeps the notes where the engine did not take what was there", async () => {
  const { engine, run } = stage([], [pending()], () => [made("vpc-2")]);
  engine.importResources = () => Promise.resolve();
  await expect(run()).rejects.toThrow(/the state changed during recovery \(vpc\)/);
  expect(pendingNames(engine)).toEqual(["vpc"]);
});

it("killed after the engine took it, and run again: the same end", async () => {
  const { engine, run } = stage([], [pending()], () => [made("vpc-2")]);
  const replace = engine.replace.bind(engine);
  engine.replace = () => Promise.reject(new Error("killed"));
  await expect(run()).rejects.toThrow("killed");
  engine.replace = replace;
  expect(await run()).toBe("clean");
  expect(engine.resources.filter(({ type }) => type === VPC).map(({ id }) => id)).toEqual(["vpc-2"]);
});
