/**
 * S5: takes applications with volumes on a machine's own disk to another machine. Most is copied while they run; then they are stopped, the
 * rest is copied, every file's SHA-256 is compared on both sides, and only then does the claim get the new volume and the application start.
 * The old volume stays, whatever happens.
 */
import { z } from "zod";
import { checksumList } from "../../analysis/server/manifest.ts";
import { defineCommand, type Context } from "../runtime/context.ts";
import { patiently } from "../../cluster/patience.ts";
import { SteadySpec } from "../../analysis/documents/steady.ts";
import { Application } from "./application.ts";
import { Claim } from "./claim.ts";
import { Copy } from "./copy.ts";

const Spec = z.strictObject({
  volumes: z.array(
    z.strictObject({
      /** `namespace/name` */
      claim: z.string(),
      /** `namespace/Kind/name` */
      application: z.string(),
    }),
  ),
  /** Node that they go to. */
  to: z.string(),
  image: z.string(),
  /** For one application, stopped. */
  timeoutSeconds: z.number().positive(),
  steady: SteadySpec,
});
export type MoveSpec = z.output<typeof Spec>;

const PAUSE_MS = 500;

interface Moved {
  readonly application: string;
  readonly claims: readonly string[];
  readonly files: number;
  /** Null: it was not stopped by this run. */
  readonly downSeconds: number | null;
}

export const moveVolumes = defineCommand({
  spec: Spec,
  mutates: true,
  run: async (context, spec) => {
    const applications = [...new Set(spec.volumes.map(({ application }) => application))];
    const moved: Moved[] = [];
    for (const name of applications) {
      const claims = spec.volumes.flatMap((one) => (one.application === name ? [one.claim] : []));
      moved.push(await moveOne(context, spec, name, claims));
    }
    return {
      summary:
        moved
          .map(({ application, files, downSeconds }) =>
            downSeconds === null
              ? `${application} was on ${spec.to} already`
              : `${application}: ${files} files equal on both sides, down for ${downSeconds} s`,
          )
          .join("; ") || "no volume to move",
      seen: { moved },
    };
  },
});

async function moveOne(
  context: Context,
  spec: MoveSpec,
  name: string,
  names: readonly string[],
): Promise<Moved> {
  const application = new Application(context, name);
  const claims = await readClaims(context, spec, application, names);
  const staying = claims.filter(({ state }) => state !== "moved");
  if (staying.length === 0) {
    for (const claim of claims) await new Copy(context, spec, claim).discard();
    await application.start(spec.steady);
    return { application: name, claims: names, files: 0, downSeconds: null };
  }
  const copies = staying.flatMap((claim) => (claim.state === "here" ? [new Copy(context, spec, claim)] : []));
  let files = 0;
  try {
    for (const copy of copies) await copy.prepare();
    // While it runs: what changes meanwhile is copied once more. One that is stopped already waits for nothing.
    if (!(await application.isStopped())) for (const copy of copies) await copy.ahead();
    await application.stop(names, spec.steady);
    for (const copy of copies) {
      const list = checksumList(await copy.finish());
      files += list.split("\n").length - 1;
      await context.artefact(`volumes/${copy.claim.name.replace("/", "-")}.sha256`, list);
    }
    for (const copy of copies) await copy.end();
    // Both sides are equal. They stay so while nobody writes, and others start applications too.
    await application.demandStopped(names);
    for (const copy of copies) await copy.claim.promise(copy.volume);
    for (const claim of staying) {
      // From its deletion on a claim takes no pod, and the new volume is the one that counts.
      if (await claim.isOnOld()) await application.demandStopped(names);
      await claim.takeCopy(spec.steady);
    }
  } catch (error) {
    // Who was told to stop goes on from here the next time.
    if (!context.signal.aborted) await goBack(context, spec, application, staying);
    throw error;
  }
  const downSeconds = await application.start(spec.steady);
  return { application: name, claims: names, files, downSeconds };
}

/** While each claim has a volume the application goes on with these. Why it has to is told by the caller, whatever comes of this. */
async function goBack(
  context: Context,
  { steady }: MoveSpec,
  application: Application,
  claims: readonly Claim[],
): Promise<void> {
  const back = async (): Promise<void> => {
    const between: string[] = [];
    for (const claim of claims) if (!(await claim.withdraw())) between.push(claim.name);
    if (!(await application.wasStopped())) return;
    if (between.length > 0) {
      context.progress(
        `${application.name} stays stopped until the next run binds ${between.join(", ")} to its copy`,
      );
      return;
    }
    context.progress(`${application.name}: starts again on its old volume`);
    await application.start(steady);
  };
  try {
    // What has failed may be the API itself, for a moment.
    await patiently(context, back, PAUSE_MS);
  } catch (error) {
    context.progress(`${application.name} is not up again: ${(error as Error).message}`);
  }
}

/** A copy that was found equal counts only as long as its application has not run since. */
async function readClaims(
  context: Context,
  { to }: MoveSpec,
  application: Application,
  names: readonly string[],
): Promise<readonly Claim[]> {
  const read = (): Promise<Claim[]> => Promise.all(names.map((one) => Claim.read(context, one, to)));
  const claims = await read();
  const stale = claims.filter(({ state, live }) => state === "between" && live !== undefined);
  if (stale.length === 0 || (await application.isStopped())) return claims;
  for (const claim of stale) await claim.withdraw();
  return await read();
}
