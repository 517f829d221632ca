/** Entry point for `pulumi preview --policy-pack policies/advice`. The rules are listed in packs.ts. */
import { PolicyPack } from "@pulumi/policy";
import { toPolicies } from "../adapter.ts";
import { advice } from "../packs.ts";

new PolicyPack(advice.name, { policies: toPolicies(advice, process.env) });
