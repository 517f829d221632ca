/**
 * What the program takes over in AWS, without an engine: `node plans/vpc/declared.ts` reads the plan's settings as JSON from its
 * standard input and writes the resources as JSON. A process of its own, since the SDK has one engine to talk to.
 */
import { text } from "node:stream/consumers";
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { OUTPUTS, referenceTo, type DeclaredResource } from "../../analysis/adoption/declared.ts";
import { VpcConfig } from "../../config/vpc.ts";
import { adoptedNames } from "./control-plane/names.ts";
import { movingOf } from "./control-plane/settings.ts";
import { settle, type Settings } from "./settings.ts";
import { FIRST_STAGE } from "./stages.ts";
import { declareStanding } from "./standing.ts";

/**
 * All of stage `baseline`, and where the control plane moves, what stage `control-plane` takes over. Without `adopt`: what it names is
 * declared like the rest.
 */
export async function declaredForAdoption(config: VpcConfig): Promise<DeclaredResource[]> {
  const settings = settle({ ...config, adopt: {} });
  const moving = movingOf(settings);
  const baseline = await declaredAt(settings, FIRST_STAGE);
  const later = new Set((moving === null ? [] : adoptedNames(moving)).map(({ urn }) => urn));
  const all = moving === null ? [] : await declaredAt(settings, "control-plane");
  return [...baseline, ...all.filter(({ name }) => later.has(name))].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
}

async function declaredAt(settings: Settings, name: string): Promise<readonly DeclaredResource[]> {
  const declared: DeclaredResource[] = [];
  await pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs }) => {
        const given = inputs as Record<string, unknown>;
        if (!type.startsWith("aws:")) return { id: name, state: given };
        declared.push({ name, type, inputs: given });
        const outputs = Object.fromEntries(OUTPUTS.map((output) => [output, referenceTo(output, name)]));
        return { id: referenceTo("id", name), state: { ...given, ...outputs } };
      },
      call: ({ token }) => {
        throw new Error(`nobody answers ${token} here`);
      },
    },
    "cluster-migration",
  );
  declareStanding(settings, null, {
    // Only its name is looked at.
    stage: { name, does: "", gate: [], check: [], undo: { possible: true, how: "" }, sideEffects: [] },
    provider: new kubernetes.Provider("cluster"),
    begun: [],
    after: [],
    world: { inventory: NO_INVENTORY },
    returning: false,
  });
  await pulumi.runtime.disconnect();
  return declared;
}

if (import.meta.main) {
  const config = VpcConfig.parse(JSON.parse(await text(process.stdin)));
  process.stdout.write(`${JSON.stringify(await declaredForAdoption(config))}\n`);
}
