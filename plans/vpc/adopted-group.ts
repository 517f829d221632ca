/**
 * A pool declares a mixed instances policy for spot or for several instance types. An existing group may have a plain launch template
 * that asks for spot instead. AWS rejects such a template in a mixed policy (kubernetes/kops#7066), so that group stays plain.
 */
import { keptPaths } from "../../components/keep-existing.ts";
import { GROUP, liveGroup, type Inputs, type Observed } from "./shared-lists.ts";

const POLICY = "mixedInstancesPolicy";

interface DeclaredPolicy {
  readonly launchTemplate: { readonly launchTemplateSpecification: Inputs };
}

/** Returns the inputs of an adopted group and the paths that it keeps. */
export function adoptedGroup(
  name: string,
  inputs: Inputs,
  observed: Observed,
  adoptedIds: Readonly<Record<string, string>>,
): { inputs: Inputs; kept: string[] } {
  const { [POLICY]: policy, ...rest } = inputs;
  const [recorded, live] = [observed.recorded?.get(name), liveGroup(observed, inputs)];
  const mixed = recorded === undefined ? live?.mixedPolicy === true : Boolean(recorded[POLICY]);
  if (policy === undefined || mixed) return { inputs, kept: keptPaths(GROUP, inputs) };
  const kept = keptPaths(GROUP, inputs).filter((path) => !path.startsWith(POLICY));
  // A group that was not read keeps whichever of the three it has.
  if (recorded === undefined && live === undefined)
    return { inputs, kept: [...kept, POLICY, "launchTemplate", "launchConfiguration"] };
  // A new template does not ask for spot, so the group needs the whole policy.
  if (!Object.hasOwn(adoptedIds, name.replace(/-group$/, "-template"))) return { inputs, kept };
  const { launchTemplateId: id, version } = (policy as DeclaredPolicy).launchTemplate
    .launchTemplateSpecification;
  const plain = { ...rest, launchTemplate: { id, version } };
  return { inputs: plain, kept: keptPaths(GROUP, plain) };
}
