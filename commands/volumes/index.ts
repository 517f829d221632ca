/**
 * Moves applications with local volumes to another machine (S5). Most data is copied while an application runs. It is
 * then stopped, the rest is copied, and every file's SHA-256 is compared. Only then is the claim bound to the new
 * volume and the application started. The old volume is always kept.
 */
import { checksumList } from "../../analysis/server/manifest.ts";
import { errorText } from "../../analysis/support/text.ts";
import { withRetries } from "../../cluster/retry.ts";
import { defineCommand, type Context } from "../runtime/context.ts";
import { Application } from "./application.ts";
import { Claim } from "./claim.ts";
import { Copy } from "./copy.ts";
import { MoveSpec } from "./spec.ts";

const PAUSE_MS = 500;

interface Moved {
  readonly application: string;
  readonly claims: readonly string[];
  readonly files: number;
  /** Null if this run did not stop the application. */
  readonly downSeconds: number | null;
}

export const moveVolumes = defineCommand({
  name: "move-volumes",
  effect: "changes",
  spec: MoveSpec,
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
              ? `${application} was already on ${spec.to}`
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
  const unmoved = claims.filter(({ state }) => state !== "moved");
  if (unmoved.length === 0) {
    for (const claim of claims) await new Copy(context, spec, claim).discard();
    await application.start(spec.steady);
    return { application: name, claims: names, files: 0, downSeconds: null };
  }
  const copies = unmoved.flatMap((claim) =>
    claim.state === "pending" ? [new Copy(context, spec, claim)] : [],
  );
  let files = 0;
  try {
    for (const copy of copies) await copy.prepare();
    // Pre-copying shortens the downtime, so it is pointless if the application is already stopped.
    if (!(await application.isStopped())) for (const copy of copies) await copy.precopy();
    await application.stop(names, spec.steady);
    for (const copy of copies) {
      const list = checksumList(await copy.finish());
      files += list.split("\n").length - 1;
      await context.artefact(`volumes/${copy.claim.name.replace("/", "-")}.sha256`, list);
    }
    for (const copy of copies) await copy.deletePods();
    // Both sides stay equal only while nothing writes, and another controller may have started the application.
    await application.requireStopped(names);
    for (const copy of copies) await copy.claim.markCopied(copy.volume);
    for (const claim of unmoved) {
      // Once the claim is deleted no new pod can use it, and the new volume is authoritative.
      if (await claim.isOnOld()) await application.requireStopped(names);
      await claim.bindToCopy(spec.steady);
    }
  } catch (error) {
    // An interrupted run does not roll back, because the next run resumes from here.
    if (!context.signal.aborted) await rollBack(context, spec, application, unmoved);
    throw error;
  }
  const downSeconds = await application.start(spec.steady);
  return { application: name, claims: names, files, downSeconds };
}

/**
 * Restarts the application if every claim still has a volume. Never throws, so the caller can report the original
 * error.
 */
async function rollBack(
  context: Context,
  { steady }: MoveSpec,
  application: Application,
  claims: readonly Claim[],
): Promise<void> {
  const back = async (): Promise<void> => {
    const unbound: string[] = [];
    for (const claim of claims) if (!(await claim.invalidateCopy())) unbound.push(claim.name);
    if (!(await application.wasStopped())) return;
    if (unbound.length > 0) {
      context.progress(
        `${application.name} stays stopped until the next run binds ${unbound.join(", ")} to its copy`,
      );
      return;
    }
    context.progress(`${application.name}: restarting on its old volume`);
    await application.start(steady);
  };
  try {
    // The original failure may have been a brief API outage.
    await withRetries(context, back, PAUSE_MS);
  } catch (error) {
    context.progress(`${application.name} could not be restarted: ${errorText(error)}`);
  }
}

/** A verified copy is valid only if its application has not run since. */
async function readClaims(
  context: Context,
  { to }: MoveSpec,
  application: Application,
  names: readonly string[],
): Promise<readonly Claim[]> {
  const read = (): Promise<Claim[]> => Promise.all(names.map((one) => Claim.read(context, one, to)));
  const claims = await read();
  const stale = claims.filter(({ state, live }) => state === "copied" && live !== undefined);
  if (stale.length === 0 || (await application.isStopped())) return claims;
  for (const claim of stale) await claim.invalidateCopy();
  return await read();
}
