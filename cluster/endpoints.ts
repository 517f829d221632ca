/** Reads a Service's endpoints from its EndpointSlices. */
import type { V1EndpointSlice } from "@kubernetes/client-node";
import type { EndpointFacts } from "../analysis/inventory.ts";

const serviceName = ({ metadata }: V1EndpointSlice): string | undefined =>
  metadata?.labels?.["kubernetes.io/service-name"];

/** The Service's `namespace/name`; null if the slice lacks the label that links it to a Service. */
export function serviceOf(slice: V1EndpointSlice): string | null {
  const name = serviceName(slice);
  return name === undefined ? null : `${slice.metadata?.namespace ?? ""}/${name}`;
}

export function endpointFacts(slice: V1EndpointSlice): EndpointFacts[] {
  const { metadata, endpoints } = slice;
  const service = serviceName(slice);
  if (service === undefined) return [];
  // The API returns null for a Service without endpoints.
  return ((endpoints as V1EndpointSlice["endpoints"] | null | undefined) ?? []).map(
    ({ targetRef, conditions }) => ({
      namespace: metadata?.namespace ?? "",
      service,
      pod: targetRef?.kind === "Pod" ? (targetRef.name ?? null) : null,
      // "A nil value should be interpreted as true" (discovery/v1, EndpointConditions).
      ready: conditions?.ready ?? true,
    }),
  );
}
