import { violation, type Rule, type Violation } from "../rule.ts";
import type { ResourceView, StackView } from "../view.ts";

const WHY =
  "depending on a component means waiting for its children, so an empty component delays nothing and its own dependencies are lost (pulumi/pulumi#8721, pulumi/pulumi#7542)";

export const noEmptyBarrier: Rule = {
  name: "no-empty-barrier",
  description: "A component with dependencies contains a custom resource that waits for them.",
  why: WHY,
  repair: "pass custom resources in `dependsOn`, or put one inside the component",
  stack: (stack) => emptyComponents(stack, (one) => one.dependencies.length > 0),
};

export const noEmptyComponent: Rule = {
  name: "no-empty-component",
  description: "A component has children.",
  why: WHY,
  repair: "remove the component, or never list it in `dependsOn`",
  stack: (stack) => emptyComponents(stack, (one) => one.dependencies.length === 0),
};

function emptyComponents(stack: StackView, include: (one: ResourceView) => boolean): Violation[] {
  return stack.resources
    .filter((one) => isComponent(one) && include(one) && !holdsCustom(stack, one))
    .map((one) =>
      violation(
        one,
        `component '${one.name}' (${one.type}) holds no resource, so \`dependsOn\` on it waits for nothing`,
      ),
    );
}

/** Excludes custom resources, providers and the engine's built-in types (Stack, StackReference). */
const isComponent = ({ custom, type }: ResourceView): boolean => !custom && !type.startsWith("pulumi:");

function holdsCustom(stack: StackView, one: ResourceView): boolean {
  return stack.childrenOf(one).some((child) => child.custom || holdsCustom(stack, child));
}
