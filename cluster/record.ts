/** Reads the cluster's record of the last stage that was started. */
import { RECORD, StageRecord } from "../analysis/documents/record.ts";
import { defineRule } from "../analysis/finding.ts";
import type { Api } from "./api.ts";
import { ConnectError } from "./connect.ts";

const RECORD_UNREADABLE = defineRule({
  code: "RECORD-UNREADABLE",
  severity: "refuse",
  rule: "the record ConfigMap holds the last stage that was started, and only this program may write it",
  repair:
    "restore its content from resource record-configmap in `pulumi stack export`; if no plan is in progress on this cluster, delete it",
});

/** Returns null if no stage was started. Throws ConnectError if the ConfigMap is malformed, which means a manual edit. */
export async function readRecord(api: Api): Promise<StageRecord | null> {
  const found = await api.find<{ data?: Record<string, string> }>(
    `/api/v1/namespaces/${RECORD.namespace}/configmaps/${RECORD.name}`,
  );
  if (found === null) return null;
  const text = found.data?.[RECORD.key];
  try {
    return StageRecord.parse(JSON.parse(text ?? "null"));
  } catch {
    const detail = text === undefined ? `it has no key '${RECORD.key}'` : text.slice(0, 120);
    throw new ConnectError(
      RECORD_UNREADABLE(
        "cluster-migration:cluster",
        `ConfigMap ${RECORD.namespace}/${RECORD.name} is not a valid stage record: ${detail}`,
      ),
    );
  }
}
