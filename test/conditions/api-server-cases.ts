/** Who reaches the API server, and by which address. */
import type { ConditionCall } from "../../analysis/conditions/index.ts";
import { account, securityGroup } from "../analysis/vpc/aws.ts";
import { world, type Case } from "./case.ts";

const apiStays = {
  condition: "api-stays",
  with: { ranges: ["10.0.0.0/16"], url: "https://api.example.com" },
} satisfies ConditionCall;
const apiClients = {
  condition: "api-clients",
  with: { securityGroup: "sg-masters", port: 6_443, ranges: ["10.9.0.0/16"], setting: "admits" },
} satisfies ConditionCall;
const admitted = (range: string, port: number | null) => ({
  range,
  protocol: port === null ? "-1" : "tcp",
  ports: port === null ? null : ([port, port] as const),
});
const machines = (...admits: readonly Parameters<typeof admitted>[]) => ({
  ...securityGroup("masters", "old"),
  allows: admits.map((one) => admitted(...one)),
});
const BALANCERS = {
  groupId: "sg-balancer",
  direction: "ingress",
  protocol: "tcp",
  ports: [6_000, 7_000],
} as const;

export const apiServerCases: readonly Case[] = [
  {
    says: "api-stays: by a name",
    demand: apiStays,
    world: { ...world(), server: "https://api.example.com:6443" },
    finds: [],
  },
  {
    says: "api-stays: an address elsewhere",
    demand: apiStays,
    world: { ...world(), server: "https://127.0.0.1:6443" },
    finds: [],
  },
  {
    says: "api-stays: an address in the VPC that is left",
    demand: apiStays,
    world: { ...world(), server: "https://10.0.4.7:6443" },
    finds: ["refuse API-ADDRESS"],
    names: "10.0.4.7",
  },
  {
    says: "api-clients: in known ranges, or at another port",
    demand: apiClients,
    world: {
      ...world(),
      aws: account({ securityGroups: [machines(["10.9.0.0/16", 6_443], ["0.0.0.0/0", 22])] }),
    },
    finds: [],
  },
  {
    says: "api-clients: some will be locked out",
    demand: apiClients,
    world: {
      ...world(),
      aws: account({
        securityGroups: [
          { ...machines(["10.0.0.0/8", 6_443], ["10.0.0.0/8", null]), references: [BALANCERS] },
          { ...securityGroup("balancer", "old"), allows: [admitted("172.16.0.0/12", 6_443)] },
          { ...securityGroup("others", "old"), allows: [admitted("192.0.2.0/24", 6_443)] },
        ],
      }),
    },
    finds: ["warn API-CLIENTS", "warn API-CLIENTS"],
    names: "10.0.0.0/8",
  },
  { says: "api-clients: not read", demand: apiClients, world: world(), finds: ["hold NOT-DECIDED"] },
  { says: "api-stays: not known", demand: apiStays, world: world(), finds: ["hold NOT-DECIDED"] },
];
