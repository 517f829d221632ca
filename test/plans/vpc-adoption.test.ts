import { describe, expect, it } from "vitest";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { SharedWorkers } from "../../components/shared-workers.ts";
import { Adoption } from "../../plans/vpc/adoption.ts";
import { declare } from "../components/mocks.ts";
import { shared } from "../components/samples.ts";

const make = async (ids: Readonly<Record<string, string>>) => {
  const adoption = new Adoption(ids, { world: { inventory: NO_INVENTORY } });
  const { declared } = await declare(
    () => new SharedWorkers("workers", shared, { transformations: [adoption.transformation] }),
  );
  const imports = declared
    .filter(({ importId }) => importId !== "")
    .map(({ name, importId }) => [name, importId]);
  return { adoption, imports };
};

describe("what exists", () => {
  it("is taken over by the id that the config names, and nothing else is", async () => {
    const ids = { "workers-security-group": "sg-1", "workers-role": "prod-worker" };
    const { adoption, imports } = await make(ids);
    expect(Object.fromEntries(imports)).toEqual(ids);
    expect(() => {
      adoption.refuseUnknown();
    }).not.toThrow();
  });

  it("is refused, all of it at once, under a name that no resource has", async () => {
    const { adoption, imports } = await make({
      "workers-securty-group": "sg-1",
      constructor: "x",
      workers: "y",
    });
    expect(imports).toEqual([]);
    expect(() => {
      adoption.refuseUnknown();
    }).toThrow(
      /vpc\.adopt\.workers-securty-group: no resource .*did you mean "workers-security-group"[^]*adopt\.constructor: [^]*adopt\.workers: /,
    );
  });
});
