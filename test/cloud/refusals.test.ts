/** What AWS refuses and moto does not, asked as clients ask it: calls of the SDK, over loopback, on facts of the test's own. */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { refusalAnswer } from "../../lab/cloud/endpoint/answer.ts";
import { motoClients, type MotoClients } from "../../lab/cloud/endpoint/clients.ts";
import { parseRequest } from "../../lab/cloud/endpoint/request.ts";
import { refusalOf, RULES } from "../../lab/cloud/endpoint/rules/index.ts";
import { balancingCases } from "./balancing-cases.ts";
import type { Case } from "./case.ts";
import { FACTS, readerOf, REGION } from "./facts.ts";
import { groupCases } from "./group-cases.ts";
import { hookCases } from "./hook-cases.ts";
import { iamCases } from "./iam-cases.ts";
import { nameCases } from "./name-cases.ts";
import { networkCases } from "./network-cases.ts";
import { peeringCases } from "./peering-cases.ts";
import { recordCases } from "./record-cases.ts";
import { routeCases } from "./route-cases.ts";
import { volumeCases } from "./volume-cases.ts";

const cases: readonly Case[] = [
  ...nameCases,
  ...networkCases,
  ...routeCases,
  ...peeringCases,
  ...balancingCases,
  ...groupCases,
  ...recordCases,
  ...volumeCases,
  ...hookCases,
  ...iamCases,
];

type Verdict = Awaited<ReturnType<typeof refusalOf>>;

let server: Server;
let aws: MotoClients;
/** Of the case at work. */
let facts = FACTS;
const verdicts: Verdict[] = [];

beforeAll(async () => {
  server = createServer((incoming, response) => {
    const chunks: Buffer[] = [];
    incoming.on("data", (chunk: Buffer) => chunks.push(chunk));
    incoming.on("end", () => {
      const { method = "", url: path = "", headers } = incoming;
      const request = parseRequest({ method, path, headers, body: Buffer.concat(chunks) });
      if (request === undefined) throw new Error("the SDK's request was not understood");
      void refusalOf(request, readerOf(facts)).then((found) => {
        verdicts.push(found);
        const answer = refusalAnswer(request, found?.refusal ?? { code: "NothingAgainstIt", message: "" });
        response.writeHead(answer.status, { "content-type": answer.contentType }).end(answer.body);
      });
    });
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  aws = motoClients(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, REGION);
});

afterAll(() => {
  aws.close();
  server.close();
});

/** What the client is told, and by which rule. */
async function ask(one: Case): Promise<{ rule: string | null; code: string | null; told: Error }> {
  facts = { ...FACTS, ...one.facts };
  verdicts.length = 0;
  const told = await one.call(aws).then(
    () => new Error("the call was answered"),
    (error: unknown) => error as Error,
  );
  const [verdict] = verdicts;
  if (verdict === undefined) throw new Error(`no call reached the rules: ${told.message}`);
  const { rule, refusal } = verdict ?? { rule: null, refusal: null };
  return { rule, code: refusal?.code ?? null, told };
}

describe("refused", () => {
  const refused = cases.filter((one) => one.code !== null);
  it.each(refused.map((one) => [one.says, one] as const))("%s", async (_, one) => {
    const { rule, code, told } = await ask(one);
    expect({ rule, code }).toEqual({ rule: one.rule, code: one.code });
    // The SDK names some errors after their shape in the service's model.
    expect(told.name.replace(/(?:Exception|Fault)$/u, "")).toBe(one.code?.replace(/Exception$/u, ""));
    expect(told.message).toContain(one.names ?? "");
    expect(told.message).not.toBe("");
  });
});

describe("not refused", () => {
  const fine = cases.filter((one) => one.code === null);
  it.each(fine.map((one) => [one.says, one] as const))("%s", async (_, one) => {
    expect(await ask(one)).toMatchObject({ rule: null, told: { name: "NothingAgainstIt" } });
  });
});

describe("every rule", () => {
  it("has a name of its own", () => {
    const names = RULES.map((rule) => rule.name);
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it("is tried here, refusing and not refusing", () => {
    const tried = (refuses: boolean): string[] => [
      ...new Set(cases.filter((one) => (one.code !== null) === refuses).map((one) => one.rule)),
    ];
    const names = RULES.map((rule) => rule.name).sort();
    expect(tried(true).sort()).toEqual(names);
    // These refuse what the lab does not play, whatever it is.
    const always = ["what the lab's groups do not do is refused, not ignored"];
    expect(tried(false).sort()).toEqual(names.filter((name) => !always.includes(name)));
  });

  it("says where it is from", () => {
    const sources = RULES.map((rule) => rule.source);
    expect(
      sources.filter((source) => !/^https:\/\/(?:docs\.aws\.amazon|github)\.com\//u.test(source)),
    ).toEqual([]);
  });
});
