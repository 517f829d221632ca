/** The AWS provider's schema, read from the type declarations of @pulumi/aws, which are generated from it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

export interface Property {
  /**
   * The provider resets this property if a program omits it. Any other property is required, or computed and then keeps its value.
   * The SDK types exactly the first kind as an optional output (pulumi-terraform-bridge, pkg/tfgen/generate.go, `isOptional`).
   */
  readonly resets: boolean;
  /** The type of a nested block or of a list's blocks, such as `lb.TargetGroupHealthCheck`. */
  readonly block: string | undefined;
  /** The provider also uses strings for booleans that may be unset. */
  readonly isString: boolean;
}

export type Schema = ReadonlyMap<string, Property>;

const require = createRequire(import.meta.url);
const schemas = new Map<string, Schema>();
const read = (file: string): string => readFileSync(require.resolve(`@pulumi/aws/${file}.d.ts`), "latin1");
let blocks: string | undefined;

/** @param type  a resource type such as `aws:ec2/vpc:Vpc`, or a {@link Property.block} */
export function schemaOf(type: string): Schema {
  const schema = schemas.get(type) ?? (type.startsWith("aws:") ? resourceSchema(type) : blockSchema(type));
  if (schema.size === 0) throw new Error(`@pulumi/aws declares no properties for ${type}: run \`npm ci\``);
  schemas.set(type, schema);
  return schema;
}

function resourceSchema(type: string): Schema {
  const [, file = "", name = ""] = type.split(":");
  const text = read(file);
  const inputs = between(text, `export interface ${name}Args {`, "\n}");
  return new Map(
    [...text.matchAll(/^ {4}readonly (\w+): pulumi\.Output<(.*?)>;$/gms)]
      .filter(([, key = ""]) => inputs.includes(`\n    ${key}:`) || inputs.includes(`\n    ${key}?:`))
      .map(([, key = "", value = ""]) => [key, property(value, value.endsWith("| undefined"))]),
  );
}

function blockSchema(type: string): Schema {
  const [module = "", name = ""] = type.split(".");
  blocks ??= read("types/output");
  const text = between(between(blocks, `namespace ${module} {`, "\n}"), `interface ${name} {`, "\n    }");
  return new Map(
    [...text.matchAll(/^ {8}(\w+)(\??): (.*)$/gm)].map(([, key = "", mark, value = ""]) => [
      key,
      property(value, mark === "?"),
    ]),
  );
}

const property = (type: string, resets: boolean): Property => ({
  resets,
  isString: /^string\b/.test(type),
  block: /^outputs\.([\w.]+)/.exec(type)?.[1],
});

function between(text: string, start: string, end: string): string {
  const at = text.indexOf(start);
  return at < 0 ? "" : text.slice(at, text.indexOf(end, at));
}
