/** The cluster before plan `server` and after it: the same one, with the same data. */
import { createHash } from "node:crypto";
import { lstat, readdir, readFile, readlink } from "node:fs/promises";
import path from "node:path";
import { connect } from "node:tls";
import { text } from "../cluster/api.ts";
import { pkiOf } from "../cluster/pki.ts";
import { compareKeys, readKeys, type Keys } from "../control-plane/keys.ts";
import type { TalosLab } from "../talos/index.ts";
import { JOURNAL } from "../talos/pods.ts";
import { PORTS } from "../talos/site.ts";
import { volumeOf } from "./server-workload.ts";

export interface Proof {
  /** Identifies the Kubernetes cluster by the UID of kube-system. */
  readonly uid: string;
  /** etcd's cluster id. */
  readonly etcd: string;
  /** SHA-256 of the authority that has issued the API server's certificate. */
  readonly authority: string;
  readonly keys: Keys;
  /** Path to kind, mode and content. */
  readonly files: ReadonlyMap<string, string>;
  /** Lines that the application has written. */
  readonly written: number;
}

export async function proofOf(talos: TalosLab): Promise<Proof> {
  const machine = talos.machines.find((one) => one.isControlPlane);
  if (machine === undefined) throw new Error("no control plane is up");
  const { etcdUrl } = machine.programs;
  const folder = await volumeOf(talos);
  return {
    uid: text(await talos.api.get("/api/v1/namespaces/kube-system"), "metadata", "uid") ?? "",
    etcd: text(await talos.etcd.report(etcdUrl), "header", "cluster_id") ?? "",
    authority: await authorityOf(talos, machine.address),
    keys: await readKeys(talos.etcd, etcdUrl),
    files: new Map((await filesOf(folder, "")).sort(([a], [b]) => (a < b ? -1 : 1))),
    written: await journalOf(folder),
  };
}

/** Objects that are transient, or that the plan recreates under the same name. */
const PASSING = ["/registry/persistentvolumeclaims/shop/data"];

/** @throws Error that lists every difference */
export function compareProofs(before: Proof, after: Proof): string {
  const { same, changed, replaced, lost } = compareKeys(before.keys, after.keys, PASSING);
  const files = [...new Set([...before.files.keys(), ...after.files.keys()])].filter(
    (file) => before.files.get(file) !== after.files.get(file),
  );
  const wrong = [
    ...(before.uid === after.uid ? [] : ["another Kubernetes cluster"]),
    ...(before.etcd === after.etcd ? [] : ["another etcd cluster"]),
    ...(before.authority === after.authority ? [] : ["certificates of another authority"]),
    ...lost.map((key) => `lost: ${key}`),
    ...files.map((file) => `file differs: ${file}`),
    ...(after.written >= before.written
      ? []
      : [`the application wrote ${before.written} lines, and has ${after.written}`]),
  ];
  if (wrong.length > 0) throw new Error(wrong.join("\n"));
  return `one cluster, one etcd, one authority; of ${before.keys.size} keys ${same} are the same, ${changed.length} have a new value, ${replaced.length} of pods, events and the like are gone, none lost; ${before.files.size} files equal, ${after.written} lines written without a gap`;
}

/** SHA-256 of the certificate that has issued the API server's own; @throws Error if that is not the lab's */
async function authorityOf(talos: TalosLab, address: string): Promise<string> {
  const ca = await readFile(pkiOf(talos.layout).ca.cert);
  return await new Promise((resolve, reject) => {
    const socket = connect({ host: address, port: PORTS.api, ca }, () => {
      const { issuerCertificate } = socket.getPeerCertificate(true);
      socket.destroy();
      resolve(issuerCertificate.fingerprint256);
    });
    socket.once("error", reject);
  });
}

async function filesOf(folder: string, below: string): Promise<[string, string][]> {
  const found: [string, string][] = [];
  for (const name of await readdir(path.join(folder, below))) {
    const file = path.join(below, name);
    const at = path.join(folder, file);
    const stats = await lstat(at);
    if (file === JOURNAL) continue;
    const mode = (stats.mode & 0o7777).toString(8);
    if (stats.isSymbolicLink()) found.push([file, `link ${await readlink(at)}`]);
    else if (stats.isDirectory()) found.push([file, `folder ${mode}`], ...(await filesOf(folder, file)));
    else
      found.push([
        file,
        `${mode} ${createHash("sha256")
          .update(await readFile(at))
          .digest("hex")}`,
      ]);
  }
  return found;
}

/** @throws Error if a line is missing: what the application had written was lost */
async function journalOf(folder: string): Promise<number> {
  const lines = (await readFile(path.join(folder, JOURNAL), "utf8")).split("\n").slice(0, -1);
  const gap = lines.findIndex((line, index) => Number(line) !== index + 1);
  if (gap !== -1) throw new Error(`line ${gap + 1} of what the application wrote is '${lines[gap] ?? ""}'`);
  return lines.length;
}
