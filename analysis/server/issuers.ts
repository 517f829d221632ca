/** Computes the token issuers and audiences of an API server while the cluster's endpoint changes. */

/** The first issuer signs, and all are accepted (kube-apiserver, --service-account-issuer). */
export interface Issuers {
  readonly issuers: readonly string[];
  /** A token must be for one of these audiences, whichever issuer signed it. */
  readonly audiences: readonly string[];
}

/** `first` signs and `last` is only accepted; both keep the other issuers. `only` removes them. */
export type IssuerPosition = "first" | "last" | "only";

/** Moves or adds the issuer to this position. Idempotent. */
export function withIssuer(now: Issuers, issuer: string, position: IssuerPosition): Issuers {
  const put = (all: readonly string[]): string[] => {
    const others = [...new Set(all)].filter((one) => one !== issuer);
    return position === "last" ? [...others, issuer] : [issuer, ...others];
  };
  if (position !== "only") return { issuers: put(now.issuers), audiences: put(now.audiences) };
  // An audience that is not also an issuer was added on purpose, and clients may have tokens for it.
  return { issuers: [issuer], audiences: put(now.audiences.filter((one) => !now.issuers.includes(one))) };
}

/** Talos uses the endpoint as issuer and audience, unless these `extraArgs` are set. */
export interface IssuerArgs {
  readonly "service-account-issuer": readonly string[];
  readonly "api-audiences": readonly string[];
}

export const issuerArgs = ({ issuers, audiences }: Issuers): IssuerArgs => ({
  "service-account-issuer": issuers,
  "api-audiences": audiences,
});

/** A machine config patch. It can omit `apiServer` if the issuer should follow the endpoint and was never set explicitly. */
export interface EndpointPatch {
  readonly cluster: {
    readonly controlPlane: { readonly endpoint: string };
    readonly apiServer?: { readonly extraArgs: IssuerArgs };
  };
}

export const endpointPatch = (endpoint: string, args: IssuerArgs | null): EndpointPatch => ({
  cluster: {
    controlPlane: { endpoint },
    ...(args === null ? {} : { apiServer: { extraArgs: args } }),
  },
});
