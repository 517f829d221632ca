/** For rules on settings of which some are missing or malformed: to read one of those throws (config/sound.ts). */

/** A rule asked for a setting that is broken: it cannot be judged until that is mended. */
export class Broken extends Error {}

/** Judges each by itself: one that is broken hides nothing of the others. */
export function eachSound<One, Result>(
  all: readonly One[],
  judge: (one: One, index: number) => readonly Result[],
): Result[] {
  // By index: the list's own methods would read what is broken before anybody could catch it.
  return Array.from({ length: all.length }, (_, index) => index).flatMap((index) => {
    try {
      const one = all[index];
      return one === undefined ? [] : judge(one, index);
    } catch (error) {
      if (error instanceof Broken) return [];
      throw error;
    }
  });
}
