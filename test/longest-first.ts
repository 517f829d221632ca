import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Files that walk through a whole plan start first, so that the short ones fill their waiting time. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number =>
      /(plan|killed|faults|mistakes|copy-kops|copy-terraform)\.real\.test\.ts$|\.plan\.test\.ts$/u.test(
        moduleId,
      )
        ? 0
        : 1;
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
