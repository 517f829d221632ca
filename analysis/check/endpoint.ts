/** What has to fit before clients find the API server under another address: its certificates, and the issuer of its tokens. */
import { issuerFindings } from "../server/issuer-findings.ts";
import { refuse, warn, type Finding } from "../finding.ts";
import type { ApiServerFacts } from "../world.ts";
import { hostOf, sameHost } from "../support/hosts.ts";
import { check, type Check } from "./check.ts";
import { missingParts } from "./parts.ts";
import type { Asking } from "./question.ts";

/** A server is asked under the new name as soon as one client has it, and under the old one until the last has left it. */
function certificates(
  servers: readonly ApiServerFacts[],
  { from, to }: Asking<"replace-endpoint">,
): Finding[] {
  const [before, after] = [hostOf(from), hostOf(to)];
  const wrong = [from, to].filter((text) => hostOf(text) === null);
  if (before === null || after === null) {
    return wrong.map((text) =>
      refuse(
        "ENDPOINT-URL",
        text,
        "is no URL of an API server",
        "an endpoint is a URL, such as https://api.k8s.example:6443",
        "write it with https:// before it",
      ),
    );
  }
  return servers.flatMap(({ name, certificateNames = [] }) => {
    const has = (host: string): boolean => certificateNames.some((one) => sameHost(one, host));
    const subject = `API server ${name}`;
    const repair =
      "add it to certSANs (kubeadm: ClusterConfiguration; Talos: cluster.apiServer.certSANs), make the certificate anew on each control-plane node, and see what is served";
    return [
      ...(has(after)
        ? []
        : [
            refuse(
              "CERT-NAME",
              subject,
              `its certificate is for ${certificateNames.join(", ") || "no name"}, not for ${after}`,
              "a client refuses a server whose certificate has not the name that it was called by (kubeadm#1447)",
              repair,
            ),
          ]),
      ...(has(before)
        ? []
        : [
            warn(
              "CERT-OLD-NAME",
              subject,
              `its certificate is not for ${before}, by which clients still call it`,
              "the old name stays in the certificate until no client uses it",
              repair,
            ),
          ]),
    ];
  });
}

export const ENDPOINT_CHECKS: readonly Check[] = [
  // One without the name is enough to refuse, whatever the others have.
  check("certificates", ["replace-endpoint"], [], (world, question) => ({
    findings: certificates(
      (world.apiServers ?? []).filter(({ certificateNames }) => certificateNames !== undefined),
      question,
    ),
    missing: missingParts(world, ["certificates"]),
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
