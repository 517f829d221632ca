/** The real SDK against an endpoint with a large hosted zone, and with target groups that come and go. */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { readTargetGroups } from "../../cluster/aws/balancers.ts";
import { awsError } from "../../cluster/aws/error.ts";
import { AwsSession } from "../../cluster/aws/session.ts";
import { openAws } from "../../cluster/aws/open.ts";
import type { AwsSide } from "../../cluster/aws/side.ts";

const { signal } = new AbortController();
let server: Server;
let aws: AwsSide;
let calls: URLSearchParams[];
let answer: (query: URLSearchParams) => string;

beforeAll(async () => {
  server = createServer((request, response) => {
    void text(request).then((body) => {
      const query = new URLSearchParams(body === "" ? request.url?.split("?")[1] : body);
      calls.push(query);
      const reply = answer(query);
      response.writeHead(reply.startsWith("<ErrorResponse") ? 400 : 200).end(reply);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  aws = await openAws(
    { region: "eu-central-1", endpoint, clusterTag: "prod", vpcs: [], zoneIds: ["Z1"] },
    signal,
  );
});
beforeEach(() => {
  vi.stubEnv("AWS_ACCESS_KEY_ID", "test");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "test");
  calls = [];
});
afterAll(() => {
  aws.close();
  server.close();
  vi.unstubAllEnvs();
});

const xml = (tag: string, ...inner: readonly string[]): string => `<${tag}>${inner.join("")}</${tag}>`;
const rejection = (code: string): string => xml("ErrorResponse", xml("Error", xml("Code", code)));
function result(query: URLSearchParams, inner = ""): string {
  const action = query.get("Action") ?? "";
  return xml(`${action}Response`, xml(`${action}Result`, inner));
}

describe("Route 53", () => {
  type Row = readonly [name: string, type: string, value: string];
  const key = (name: string, type: string): string =>
    `${name.replace(/\.$/u, "").replace("*", "\\052").split(".").reverse().join(".")}. ${type}`;
  const hosts = (count: number): Row[] =>
    Array.from({ length: count }, (_, index) => [`host${index}.example.com`, "A", "10.0.0.1"]);

  /** Sorts and pages as the API reference describes it. */
  function serveZone(...rows: readonly Row[]): void {
    const zone = [["example.com", "SOA", "ns"] as const, ...rows]
      .map((row) => ({ row, at: key(row[0], row[1]) }))
      .sort((a, b) => (a.at < b.at ? -1 : 1));
    answer = (query) => {
      const from = key(query.get("name") ?? "", query.get("type") ?? "");
      const rest = zone.filter(({ at }) => at >= from).map(({ row }) => row);
      const next = rest[300];
      const records = rest
        .slice(0, 300)
        .map(([name, type, value]) =>
          xml(
            "ResourceRecordSet",
            xml("Name", `${name}.`),
            xml("Type", type),
            xml("ResourceRecords", xml("ResourceRecord", xml("Value", value))),
          ),
        );
      return xml(
        "ListResourceRecordSetsResponse",
        xml("ResourceRecordSets", ...records),
        xml("IsTruncated", String(next !== undefined)),
        next === undefined ? "" : xml("NextRecordName", `${next[0]}.`) + xml("NextRecordType", next[1]),
      );
    };
  }
  const read = async (...names: string[]): Promise<string[]> =>
    (await aws.records(names)).map(({ name, type }) => `${name} ${type}`);

  it("finds names and their CNAME targets among 10,000 records in two requests", async () => {
    serveZone(
      ...hosts(10_000),
      ["k8s.example.com", "CNAME", "first-member.k8s.example.com"],
      ["first-member.k8s.example.com", "A", "10.8.0.7"],
      ["\\052.web.example.com", "CNAME", "lb.example.net"],
    );
    const found = await read("*.web.example.com", "K8s.example.com.", "api.example.org");
    expect(calls.length).toBe(2);
    expect(found).toEqual([
      "k8s.example.com CNAME",
      "*.web.example.com CNAME",
      "first-member.k8s.example.com A",
    ]);
  });

  it("follows a name across the end of a page, and stops after a missing name", async () => {
    serveZone(...hosts(298), ["k8s.example.com", "A", "10.0.0.2"], ["k8s.example.com", "AAAA", "::1"]);
    expect(await read("k8s.example.com", "absent.example.com")).toEqual([
      "k8s.example.com A",
      "k8s.example.com AAAA",
    ]);
    expect(calls.length).toBe(3);
  });

  it("reads a small zone in one request, even with a CNAME loop", async () => {
    serveZone(["a.example.com", "CNAME", "b.example.com"], ["b.example.com", "CNAME", "a.example.com"]);
    expect(await read("a.example.com", "absent.example.com")).toHaveLength(2);
    expect(calls.length).toBe(1);
  });

  it("is not asked by commands that need no names", async () => {
    answer = (query) => (query.has("Action") ? result(query) : rejection("NoSuchHostedZone"));
    expect((await aws.facts()).records).toEqual([]);
  });
});

describe("Elastic Load Balancing", () => {
  async function groupsRead(types: Readonly<Record<string, string>>): Promise<string[]> {
    const members = Object.entries(types).map(([arn, type]) =>
      xml("member", xml("TargetGroupArn", arn), xml("VpcId", "vpc-1"), xml("TargetType", type)),
    );
    answer = (query) =>
      query.get("TargetGroupArn") === "deleted"
        ? rejection("TargetGroupNotFound")
        : result(query, xml("TargetGroups", ...members));
    const session = new AwsSession(aws.access, signal);
    try {
      return (await readTargetGroups(session, ["vpc-1"])).map(({ arn }) => arn);
    } finally {
      session.close();
    }
  }

  it("gets no call for a target group of pod addresses", async () => {
    expect(await groupsRead({ web: "instance", pods: "ip" })).toEqual(["web", "pods"]);
    expect(calls.map((query) => query.get("TargetGroupArn"))).toEqual([null, "web", "web"]);
  });

  it("deregisters the other targets if one instance is gone", async () => {
    const done: string[] = [];
    answer = (query) => {
      const ids = [...query.values()].filter((value) => value.startsWith("i-"));
      if (ids.includes("i-gone")) return rejection("InvalidTarget");
      done.push(...ids);
      return result(query);
    };
    await aws.deregister(
      "web",
      ["i-1", "i-gone", "i-2"].map((id) => ({ id, port: 80 })),
    );
    expect(done).toEqual(["i-1", "i-2"]);
  });

  it("may lose a target group between two calls", async () => {
    expect(await groupsRead({ deleted: "instance", web: "instance" })).toEqual(["web"]);
    await expect(aws.deregister("deleted", [{ id: "i-1", port: 80 }])).resolves.toBeUndefined();
  });
});

it.each(["EC2ThrottledException", "RequestTimeout", "RequestTimeoutException"])(
  "%s is waited out",
  (name) => {
    const error = awsError({ name, $metadata: { httpStatusCode: 400 } }, "ec2:DescribeVpcs", aws.access);
    expect(error.finding.severity).toBe("hold");
  },
);
