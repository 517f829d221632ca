/** When kubelets renew service-account tokens. */

/** How long the plan waits for renewals, unless `server.verify.timeoutSeconds` is longer. */
export const RENEWAL_WAIT_SECONDS = 7_200;

/** @param lifetime  `expirationSeconds` in the pod's spec. The token's own `exp` may be a year later. */
export const renewalSeconds = (lifetime: number): number => Math.min(lifetime * 0.8, 86_400);

export const ALLOW_RESTART = "pulumi config set --path server.endpoint.restartSlowPods true";
