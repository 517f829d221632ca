/** Entry point for `pulumi preview --policy-pack policies`. The rules are listed in packs.ts. */
import { PolicyPack } from "@pulumi/policy";
import { toPolicies } from "./adapter.ts";
import { migration } from "./packs.ts";

new PolicyPack(migration.name, { policies: toPolicies(migration, process.env) });
