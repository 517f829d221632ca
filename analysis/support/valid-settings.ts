/** Supports rules on a partly invalid config. Reading a missing or malformed setting throws (config/sound.ts). */

/** A rule read an invalid setting, so it cannot run until that setting is fixed. */
export class InvalidSetting extends Error {}

/** Like `flatMap`, but skips items that throw `Broken`, so that one invalid item does not hide the others. */
export function flatMapValid<One, Result>(
  all: readonly One[],
  judge: (one: One, index: number) => readonly Result[],
): Result[] {
  // Use indexes, because array methods would read an invalid item outside the `try`.
  return Array.from({ length: all.length }, (_, index) => index).flatMap((index) => {
    try {
      const one = all[index];
      return one === undefined ? [] : judge(one, index);
    } catch (error) {
      if (error instanceof InvalidSetting) return [];
      throw error;
    }
  });
}
