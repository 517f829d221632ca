/** Validates the files and folders that the config names, before anything is planned. */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import path from "node:path";
import { defineRule, type Finding } from "../analysis/finding.ts";
import { expandHome } from "../cluster/connect.ts";
import type { z } from "zod";
import type { Etcd } from "./parts.ts";

const OUT_NOT_WRITABLE = defineRule({
  code: "OUT-NOT-WRITABLE",
  severity: "refuse",
  rule: "the folder `out` must be writable, because every stage writes artefacts and evidence to it",
  repair: "choose a folder that can be created and written: pulumi config set out FOLDER",
});

const ETCD_FILE = defineRule({
  code: "ETCD-FILE",
  severity: "refuse",
  rule: "the files that etcdctl authenticates with must exist before the plan starts",
  repair: "set the path to an existing file",
});

/** Separate from ETCD-FILE, so that it is also reported to a reviewer who has the config but not the files. */
const ETCD_CLIENT = defineRule({
  code: "ETCD-CLIENT",
  severity: "refuse",
  rule: "etcd's client certificate and its key must be set together",
  repair: "set both `etcd.cert` and `etcd.key`",
});

export function outFindings(out: string): Finding[] {
  const subject = "cluster-migration:out";
  let existing = path.resolve(out);
  while (!existsSync(existing)) existing = path.dirname(existing);
  const shown = path.relative(".", existing) || ".";
  if (!statSync(existing).isDirectory())
    return [OUT_NOT_WRITABLE(subject, `'${out}' cannot be created: '${shown}' is not a folder`)];
  try {
    accessSync(existing, constants.W_OK | constants.X_OK);
    return [];
  } catch {
    return [OUT_NOT_WRITABLE(subject, `'${out}' cannot be written: no write permission in '${shown}'`)];
  }
}

/** A missing certificate would otherwise show up only when a snapshot is taken. */
export function etcdFileFindings(
  etcd: Partial<z.output<typeof Etcd>>,
  plan: string,
  setting = "etcd",
): Finding[] {
  const subject = (name: string): string => `cluster-migration:${plan}.${setting}.${name}`;
  const repair = (name: string): string => `pulumi config set --path '${plan}.${setting}.${name}' FILE`;
  const absent = (["cacert", "cert", "key"] as const).flatMap((name) => {
    const file = etcd[name];
    if (file === undefined || existsSync(expandHome(file))) return [];
    return [ETCD_FILE(subject(name), `there is no file '${file}'`, { repair: repair(name) })];
  });
  if ((etcd.cert === undefined) === (etcd.key === undefined)) return absent;
  const [missing, present] = etcd.cert === undefined ? ["cert", "key"] : ["key", "cert"];
  return [
    ETCD_CLIENT(subject(missing), `is not set, but ${setting}.${present} is`, { repair: repair(missing) }),
    ...absent,
  ];
}
