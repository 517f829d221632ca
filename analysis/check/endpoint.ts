/** Checks the API servers' certificates and token issuers before clients switch to a new endpoint. */
import { issuerFindings } from "../server/issuer-findings.ts";
import { CERT_NAME } from "../conditions/server/machines.ts";
import { defineRule, type Finding } from "../finding.ts";
import type { ApiServerFacts } from "../world.ts";
import { hostOf, sameHost } from "../support/hosts.ts";
import { check, type Check } from "./check.ts";
import { missingParts } from "../parts.ts";
import type { QuestionFor } from "./question.ts";

const ENDPOINT_URL = defineRule({
  code: "ENDPOINT-URL",
  severity: "refuse",
  rule: "an endpoint is a URL, such as https://api.k8s.example:6443",
  repair: "start it with https://",
});

const ADD_NAME =
  "add the name to certSANs (kubeadm: ClusterConfiguration; Talos: cluster.apiServer.certSANs), regenerate the certificate on each control-plane node, and verify the served certificate";

const CERT_OLD_NAME = defineRule({
  code: "CERT-OLD-NAME",
  severity: "warn",
  rule: "the old name must stay in the API server's certificate until no client uses it",
  repair: ADD_NAME,
});

/** Clients use both names while they switch. */
function certificateFindings(
  servers: readonly ApiServerFacts[],
  { from, to }: QuestionFor<"replace-endpoint">,
): Finding[] {
  const [oldHost, newHost] = [hostOf(from), hostOf(to)];
  if (oldHost === null || newHost === null)
    return [from, to]
      .filter((url) => hostOf(url) === null)
      .map((url) => ENDPOINT_URL(url, "is not the URL of an API server"));
  return servers.flatMap(({ name, certificateNames }) => {
    if (certificateNames === undefined) return [];
    const has = (host: string): boolean => certificateNames.some((one) => sameHost(one, host));
    const subject = `API server ${name}`;
    const lacksNew = `its certificate is for ${certificateNames.join(", ") || "no name"}, not for ${newHost}`;
    const lacksOld = `its certificate is not for ${oldHost}, which clients still use`;
    return [
      ...(has(newHost) ? [] : [CERT_NAME(subject, lacksNew, { repair: ADD_NAME })]),
      ...(has(oldHost) ? [] : [CERT_OLD_NAME(subject, lacksOld)]),
    ];
  });
}

export const ENDPOINT_CHECKS: readonly Check[] = [
  // One certificate without the name is enough to refuse, even if the others were not read.
  check("certificates", ["replace-endpoint"], [], (world, question) => ({
    findings: certificateFindings(world.apiServers ?? [], question),
    missing: missingParts(world, ["certificateNames"]),
  })),
  check("issuers", ["replace-endpoint"], ["cluster", "issuers"], ({ inventory, apiServers = [] }, question) =>
    issuerFindings({
      serverVersion: inventory.cluster.serverVersion,
      servers: apiServers.map(({ name, issuers = [] }) => ({ name, issuers })),
      from: question.from,
      ...(question.issuers === undefined ? {} : { issuers: question.issuers }),
      ...(question.signingHours === undefined ? {} : { signingHours: question.signingHours }),
    }),
  ),
];
