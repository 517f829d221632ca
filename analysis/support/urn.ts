/** The resource's name in `urn:pulumi:STACK::PROJECT::TYPE::NAME`. The name itself may contain `::`. */
export const nameInUrn = (urn: string): string => urn.split("::").slice(3).join("::");
