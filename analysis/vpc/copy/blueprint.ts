/** Describes the copy of a group, apart from its network and size. */
import type { Tags } from "../../aws.ts";
import type { Taint } from "../../inventory.ts";
import type { JsonObject } from "../../support/json.ts";
import { taintTag } from "../autoscaler.ts";
import { CLUSTER_TAG } from "../select.ts";
import { copyName } from "./names.ts";
import { portable } from "./portable.ts";
import { objectsIn, sourceNamed, type SourceFacts } from "./source.ts";

/** The keys of all tags that this program uses as marks begin with this. */
const MARK_PREFIX = "cluster-migration";
/** Marks a copy. Its value is the old group's name. */
export const COPY_OF_TAG = `${MARK_PREFIX}:copy-of`;
/** Cluster API takes resources with these tags for its own (cluster-api-provider-aws, api/v1beta2/tags.go). */
const CLUSTER_API_PREFIX = "sigs.k8s.io/cluster-api-provider-aws/";
const AUTOSCALER_DISCOVERY = /^k8s\.io\/cluster-autoscaler\/(?!node-template\/)/;

export interface CopySettings {
  readonly from: string;
  readonly suffix: string;
  readonly clusterTag: string;
  readonly tags: Tags;
  readonly migrationTaint?: Taint | undefined;
}

export interface Blueprint {
  readonly name: string;
  readonly settings: JsonObject;
  readonly tags: readonly { key: string; value: string; propagateAtLaunch: boolean }[];
  readonly templates: readonly TemplateBlueprint[];
  readonly hooks: readonly JsonObject[];
}

export interface TemplateBlueprint {
  readonly key: string;
  readonly data: JsonObject;
  readonly tags: Tags;
  readonly tagSpecifications: readonly { resourceType: string; tags: Tags }[];
  /** In base64. */
  readonly userData: () => string;
}

/**
 * Follows the old group. Once that or its template is deleted, the copy is its own source, which gives the same result.
 * Null if there is neither.
 */
export function blueprintOf(sources: SourceFacts, copy: CopySettings): Blueprint | null {
  const name = copyName(copy.from, copy.suffix);
  const existing = sources.groups.find((one) => one.name === name && one.tags[COPY_OF_TAG] === copy.from);
  const group = [sourceNamed(sources, copy.from), existing].find(
    (one) => one !== undefined && one.templates.length > 0,
  );
  if (group === undefined) return null;
  // `kops update` deletes every other template with the Name tag of its own (kOps, awstasks/launchtemplate.go, FindDeletions).
  const own = { ...copy.tags, Name: name, [CLUSTER_TAG]: copy.clusterTag, [COPY_OF_TAG]: copy.from };
  const retagged = (tags: readonly JsonObject[]) =>
    Object.values(
      Object.fromEntries(
        [...tags.filter(({ Key }) => isCopied(String(Key), copy)), ...listed(own)].map(
          ({ Key, Value, PropagateAtLaunch }) => [
            String(Key),
            {
              key: String(Key),
              value: typeof Value === "string" ? Value : "",
              propagateAtLaunch: PropagateAtLaunch !== false,
            },
          ],
        ),
      ),
    ).sort((a, b) => (a.key < b.key ? -1 : 1));
  const asMap = (tags: readonly JsonObject[]): Tags =>
    Object.fromEntries(retagged(tags).map(({ key, value }) => [key, value]));
  // Hiding the old group from the autoscaler must not hide the copy too.
  const discovery = objectsIn(existing?.settings["Tags"]).filter(({ Key }) =>
    AUTOSCALER_DISCOVERY.test(String(Key)),
  );
  const { settings, templates, hooks } = portable(group);
  return {
    name,
    settings,
    hooks,
    tags: retagged([...objectsIn(group.settings["Tags"]), ...discovery]),
    templates: group.templates.map((template, index) => ({
      key: template.key,
      data: templates[index] ?? {},
      userData: template.userData,
      tags: asMap(listed(sources.templateTags[template.name] ?? {})),
      tagSpecifications: objectsIn(template.data["TagSpecifications"]).map(({ ResourceType, Tags }) => ({
        resourceType: String(ResourceType),
        tags: asMap(objectsIn(Tags)),
      })),
    })),
  };
}

const listed = (tags: Tags): JsonObject[] => Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));

/**
 * kOps' tags stay: kops-controller admits a node by `kops.k8s.io/instancegroup` and labels it from the autoscaler's tags
 * (pkg/bootstrap/awsbootstrap/verifier.go, pkg/nodeidentity/aws/identify.go). kOps updates groups by name, so it leaves the copy alone.
 */
const isCopied = (key: string, { migrationTaint }: CopySettings): boolean =>
  !["aws:", MARK_PREFIX, CLUSTER_API_PREFIX].some((prefix) => key.startsWith(prefix)) &&
  (migrationTaint === undefined || key !== taintTag(migrationTaint).key);
