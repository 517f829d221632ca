/** The 403 of a starting API server, and the 403 of a missing permission. */
import { afterEach, expect, it, vi } from "vitest";
import { connectionFinding } from "../../cluster/connect.ts";
import { failure, FakeServer, ok, withCertificates, type Answer } from "./fake-server.ts";

withCertificates();
afterEach(() => {
  vi.useRealTimers();
});

const DENIED = failure(403, "Forbidden", 'User "ops" cannot get resource "namespaces"');
const NO_RULES = failure(403, "Forbidden", 'forbidden: User "ops" cannot get path "/readyz"');
const failing = (check: string): Answer => ({
  status: 500,
  body: `[+]ping ok\n[-]${check} failed: reason withheld`,
});

it.each(["GET", "POST"] as const)("repeats a denied %s once the server has started", async (method) => {
  const readiness = [NO_RULES, failing("informer-sync"), ok("ok")];
  const fake = await FakeServer.start(({ path }) => {
    if (path === "/readyz") return readiness.shift();
    return readiness.length > 0 ? DENIED : ok("done");
  });
  expect(await fake.api.request("/x", { method })).toBe("done");
  expect(fake.asked.filter(({ path }) => path === "/x")).toMatchObject([{ method }, { method }]);
});

it("repeats it on the connection that reported readiness", async () => {
  const ports: (number | undefined)[] = [];
  const fake = await FakeServer.start((_, response) =>
    ports.push(response.socket?.remotePort) === 1 ? DENIED : ok("ok"),
  );
  expect(await fake.api.get("/x")).toBe("ok");
  expect(ports).toEqual([expect.any(Number), ports[1], ports[1]]);
});

it.each([
  ["a ready server", ok("ok")],
  ["a server with another problem", failing("kms-providers")],
  ["a proxy that denies everything", { status: 403, body: "access denied" }],
])("reports the denial of %s without waiting", async (_, readiness) => {
  const fake = await FakeServer.start(({ path }) => (path === "/readyz" ? readiness : DENIED));
  expect(await fake.api.get("/x").catch(connectionFinding)).toMatchObject({ code: "CLUSTER-DENIED" });
  expect(fake.lines()).toEqual(["GET /x", "GET /readyz", "GET /x"]);
});

it("waits only once for a cluster that always denies /readyz", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  const fake = await FakeServer.start(({ path }) => {
    vi.setSystemTime(Date.now() + 20_000);
    return path === "/readyz" ? NO_RULES : DENIED;
  });
  for (const path of ["/x", "/y"]) await expect(fake.api.get(path)).rejects.toThrow(`GET ${path}: 403`);
  expect(fake.lines()).toEqual(["GET /x", "GET /readyz", "GET /readyz", "GET /x", "GET /y"]);
});
