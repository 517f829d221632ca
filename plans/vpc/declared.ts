/**
 * Lists the AWS resources that the program adopts, without running an engine. `node plans/vpc/declared.ts` reads the plan's
 * config as JSON from stdin and writes the resources as JSON. It runs as a separate process, because the Pulumi SDK supports
 * one engine per process.
 */
import { text } from "node:stream/consumers";
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { NO_INVENTORY } from "../../analysis/world.ts";
import { OUTPUTS, referenceTo, type DeclaredResource } from "../../analysis/adoption/declared.ts";
import { VpcConfig } from "../../config/vpc.ts";
import { adoptedNames } from "./control-plane/names.ts";
import { moveSettingsOf } from "./control-plane/settings.ts";
import { resolveSettings, type Settings } from "./settings.ts";
import { baseline } from "./stages/baseline.ts";
import { controlPlane } from "./stages/control-plane.ts";
import { declareResources } from "./resources.ts";

/**
 * Returns all resources of stage `baseline`, plus the ones that `control-plane` adopts if the plan has that stage. Ignores
 * `vpc.adopt`.
 */
export async function declaredForAdoption(config: VpcConfig): Promise<DeclaredResource[]> {
  const settings = resolveSettings({ ...config, adopt: {} });
  const moving = moveSettingsOf(settings);
  const workers = await declaredAt(settings, baseline.name);
  const later = new Set((moving === null ? [] : adoptedNames(moving)).map(({ urn }) => urn));
  const all = moving === null ? [] : await declaredAt(settings, controlPlane.name);
  return [...workers, ...all.filter(({ name }) => later.has(name))].sort((a, b) =>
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
        throw new Error(`unexpected provider call ${token}`);
      },
    },
    "cluster-migration",
  );
  declareResources(settings, null, {
    // Only the stage's name is used.
    stage: { name, does: "", gate: [], check: [], undo: { possible: true, how: "" }, sideEffects: [] },
    provider: new kubernetes.Provider("cluster"),
    afterRecord: [],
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
