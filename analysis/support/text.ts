/** Small pieces of messages. */

export const quoteList = (names: readonly string[]): string => names.map((name) => `'${name}'`).join(", ");

/** `1 pod`, `2 pods`. */
export const counted = (count: number, singular: string, plural = `${singular}s`): string =>
  `${count} ${count === 1 ? singular : plural}`;

export const errorText = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** `a, b, c and 4 more`. */
export function shortList(names: readonly string[], most = 5): string {
  const more = names.length - most;
  return `${names.slice(0, most).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
