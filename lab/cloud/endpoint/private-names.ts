/** The private DNS names of instances, which moto gets wrong outside us-east-1. */

/**
 * moto takes every instance of a group for one of us-east-1. AWS: Amazon EC2 User Guide, "EC2 instance hostnames and
 * domains": `ip-10-1-2-3.ec2.internal` there, `ip-10-1-2-3.<region>.compute.internal` elsewhere.
 */
export function privateName(name: string, region: string): string {
  return region === "us-east-1" ? name : name.replace(/\.ec2\.internal$/u, `.${region}.compute.internal`);
}

export function privateNames(text: string, region: string): string {
  if (region === "us-east-1") return text;
  return text.replaceAll(/(ip(?:-\d{1,3}){4})\.ec2\.internal/gu, `$1.${region}.compute.internal`);
}

/** The reverse, for the filters in a client's request. */
export function motoNames(text: string, region: string): string {
  return text.replaceAll(`.${region}.compute.internal`, ".ec2.internal");
}
