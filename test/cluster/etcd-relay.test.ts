import { once } from "node:events";
import { connect, createServer, type AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { viaLoopback } from "../../cluster/etcd/relay.ts";

const read = (url: string): Promise<string> => text(connect(Number(new URL(url).port), "127.0.0.1"));

it("relays a whole answer, reports the original endpoint, and then stops listening", async () => {
  const server = createServer((socket) => socket.end("x".repeat(3_000_000)));
  await once(server.listen(0, "127.0.0.2"), "listening");
  const endpoint = `https://127.0.0.2:${(server.address() as AddressInfo).port}`;
  let local = "";
  const result = await viaLoopback([endpoint], async ([url = ""]) => {
    local = url;
    return `${url} ${(await read(url)).length}`;
  }).finally(() => server.close());
  expect(local).toContain("//127.0.0.1:");
  expect(result).toBe(`${endpoint} 3000000`);
  await expect(read(local)).rejects.toThrow("ECONNREFUSED");

  const failing = viaLoopback([endpoint], async ([url = ""]) => {
    await read(url);
    throw new Error(`no answer from ${url}`);
  });
  await expect(failing).rejects.toThrow(`no answer from ${endpoint}\nconnect ECONNREFUSED`);
});

it("leaves names, plain HTTP and tunnels unchanged", async () => {
  const endpoints = ["https://etcd-a.example:4001", "http://127.0.0.2:4001", "https://127.0.0.1:4001"];
  await viaLoopback(endpoints, (used) => {
    expect(used).toEqual(endpoints);
    return Promise.resolve("");
  });
});
