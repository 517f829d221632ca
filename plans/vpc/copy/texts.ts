/** Wording that the stages and requirements of copy mode share. */
import type { IngressConfig } from "../../../config/vpc-ingresses.ts";

export const namesOf = ({ dns }: Pick<IngressConfig, "dns">): string[] => [
  ...new Set(dns.flatMap(({ names }) => names)),
];

export const serviceOf = ({ namespace, service }: IngressConfig): string => `${namespace}/${service}`;
