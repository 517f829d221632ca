/** Locations in the input files. */
import type { Finding } from "../../analysis/finding.ts";

export interface InputFile {
  /** The name that the user gave. */
  readonly name: string;
  readonly text: string;
}

export interface FileLocation {
  readonly file: string;
  /** The offset of the document in which `path` starts. A file may hold several documents. */
  readonly start: number;
  readonly path: readonly (string | number)[];
}

/** A finding about a file, or about an object that was found in one. */
export interface Located extends Finding {
  readonly location: FileLocation;
}

export const inside = (location: FileLocation, ...more: readonly (string | number)[]): FileLocation => ({
  ...location,
  path: [...location.path, ...more],
});
