/** What gates and checks of the plan `server` demand, each with the sentence that people read. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { MachineRef } from "../../cluster/talos/machines.ts";
import type { Settings } from "./settings.ts";

export class Demands {
  readonly #settings: Settings;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  readonly nodesReady: Requirement = { condition: "nodes-ready", with: {}, says: "every node is Ready" };

  readonly workloadsReady: Requirement = {
    condition: "workloads-ready",
    with: {},
    says: "every workload has all its Ready pods",
  };

  nodesExist(): Requirement {
    const { machines } = this.#settings.config;
    return {
      condition: "nodes-exist",
      with: {
        nodes: [
          { name: machines.controlPlane.node, path: "cluster-migration:server.machines.controlPlane.node" },
          ...machines.workers.map(({ node }, index) => ({
            name: node,
            path: `cluster-migration:server.machines.workers[${index}].node`,
          })),
        ],
      },
      says: `${this.#settings.oldNodes.join(", ")} are nodes of the cluster`,
    };
  }

  oneRelease(machines: readonly MachineRef[]): Requirement {
    const { version: release } = this.#settings.config.talos;
    return {
      condition: "talos-version",
      with: { machines: machines.map(({ address }) => address), release },
      says: `talosctl and ${machines.map(({ node }) => node).join(", ")} are of Talos ${release}`,
    };
  }

  voters(voters: number): Requirement {
    return {
      condition: "etcd-members",
      with: { voters },
      says:
        voters === 1
          ? "etcd has one voter, healthy, and no learner"
          : `etcd has ${voters} voters, healthy and in sync`,
    };
  }

  mayJoin(): Requirement {
    const { controlPlane, new: fresh } = this.#settings;
    return {
      condition: "member-may-join",
      with: { stays: controlPlane.node, joins: fresh.node, address: fresh.address },
      says: `${controlPlane.node} is the only control plane, its etcd healthy`,
    };
  }

  fits(): Requirement {
    const { config, size } = this.#settings;
    const { reservePercent } = config.prometheus;
    return {
      condition: "machine-fits",
      with: { cpuCores: size.cpuCores, memoryBytes: size.memoryBytes, reservePercent },
      says: `the last week's peaks of all old machines fit ${config.machines.new.node}, with ${reservePercent} % to spare`,
    };
  }

  volumesFit(): Requirement {
    const { claims, size } = this.#settings;
    return {
      condition: "volumes-fit",
      with: { claims, bytes: size.diskBytes, subject: "cluster-migration:server.machines.new.disk" },
      says: "all volumes that move fit its disk",
    };
  }

  /** @param moving  they may be on their way */
  volumesListed(moving = false): Requirement {
    const { claims, oldNodes: nodes } = this.#settings;
    return {
      condition: "volumes-listed",
      with: { nodes, claims, ...(moving ? { moving } : {}) },
      says: "no volume on an old machine's own disk is forgotten",
    };
  }

  noVolumeOn({ node }: MachineRef): Requirement {
    return {
      condition: "volumes-listed",
      with: { nodes: [node], claims: [] },
      says: `no claim has its volume on ${node} only`,
    };
  }

  retained(): Requirement {
    const { claims, oldNodes: nodes } = this.#settings;
    return {
      condition: "volumes-retained",
      with: { nodes, claims },
      says: "every volume on old machines has reclaim policy Retain",
    };
  }

  pinned(): Requirement {
    const { applications, config } = this.#settings;
    return {
      condition: "applications-pinned",
      with: { applications, ...config.pin },
      says: `applications with volumes are pinned by ${config.pin.key}=${config.pin.value}`,
    };
  }

  labelled(nodes: readonly string[]): Requirement {
    const { key, value } = this.#settings.config.pin;
    return {
      condition: "nodes-labelled",
      with: { key, values: Object.fromEntries(nodes.map((node) => [node, value])) },
      says: `${nodes.join(", ")} has the label ${key}=${value}`,
    };
  }

  calledByName(): Requirement {
    const { name, port } = this.#settings.api;
    return {
      condition: "called-by",
      with: { host: name, port },
      says: `the stack's kubeconfig calls the cluster ${name}, not by an address`,
    };
  }

  certificate({ node, address }: MachineRef): Requirement {
    const { name } = this.#settings.api;
    return {
      condition: "certificate-names",
      with: { servers: [address], names: [name] },
      says: `the API server of ${node} answers, and its certificate has the name ${name}`,
    };
  }

  kubePrism(): Requirement {
    return {
      condition: "kube-prism-on",
      with: { machines: this.#settings.old.map(({ address }) => address) },
      says: "kubelets reach the API by KubePrism (told where they do not)",
    };
  }

  sitesServed({ node, address }: MachineRef): Requirement {
    const { sitePort: port } = this.#settings.config;
    return {
      condition: "machine-listens",
      with: { address, port, what: "the sites" },
      says: `${node} takes connections for the sites, port ${port}`,
    };
  }

  leadTo(names: readonly string[], { node, address }: MachineRef): Requirement {
    return {
      condition: "names-lead-to",
      with: { names: [...names], address },
      says: `every resolver leads ${names.join(", ")} to ${node} (${address})`,
    };
  }

  /** @param alone  no other issuer is accepted any more */
  endpointSet(
    controlPlanes: readonly MachineRef[],
    workers: readonly MachineRef[],
    alone: boolean,
  ): Requirement {
    const { named } = this.#settings.endpoints;
    return {
      condition: "endpoint-set",
      with: {
        controlPlanes: controlPlanes.map(({ address }) => address),
        workers: workers.map(({ address }) => address),
        endpoint: named,
        issuer: named,
        alone,
      },
      says: `every machine calls the cluster ${named}; new tokens are of this issuer${alone ? ", and no others are accepted" : ""}`,
    };
  }

  tokensShortLived(): Requirement {
    const { tokenWaitSeconds: seconds, overlap, config } = this.#settings;
    return {
      condition: "tokens-short-lived",
      with: { seconds, restarts: !overlap || config.endpoint.restartSlowPods },
      says: `kubelets renew every token within ${Math.round(seconds / 60)} minutes (a warning only)`,
    };
  }

  oldAddressUnused(): Requirement {
    const { address, node } = this.#settings.controlPlane;
    return {
      condition: "old-address-unused",
      with: { address, node, newAddress: this.#settings.new.address },
      says: `neither kube-proxy's kubeconfig nor a pod's KUBERNETES_SERVICE_HOST names ${address}`,
    };
  }

  tokensRenewed(): Requirement {
    const { named } = this.#settings.endpoints;
    return {
      condition: "tokens-renewed",
      with: { issuer: named },
      says: `every pod's token is of ${named}, and accepted`,
    };
  }

  joinConfig(): Requirement {
    const { controlPlane, new: fresh, oldNodes, config } = this.#settings;
    return {
      condition: "join-config-fits",
      with: {
        machine: controlPlane.address,
        node: fresh.node,
        address: fresh.address,
        taken: oldNodes,
        release: config.talos.version,
      },
      says: `the config of ${fresh.node} is valid, has this cluster's keys and etcd settings, and its own name and addresses`,
    };
  }

  nodeSize(): Requirement {
    const { size, new: fresh } = this.#settings;
    return {
      condition: "node-size",
      with: { node: fresh.node, cpuMillis: size.cpuCores * 1_000, memoryBytes: size.memoryBytes },
      says: `${fresh.node} is as large as ordered`,
    };
  }

  /** Never in the way: it counts. */
  twoVoters(): Requirement {
    return {
      condition: "two-voters",
      with: { node: this.#settings.new.node },
      says: "how long etcd has needed both voters (told, never in the way)",
    };
  }

  claimsFree(): Requirement {
    return {
      condition: "claims-free",
      with: { volumes: [...this.#settings.config.volumes] },
      says: "nobody uses the volumes but the applications that are stopped for them",
    };
  }

  claimsMoved(): Requirement {
    const { claims, new: fresh } = this.#settings;
    return {
      condition: "claims-on",
      with: { claims, node: fresh.node },
      says: `every claim has its volume on ${fresh.node}`,
    };
  }

  podsMoved(): Requirement {
    const { config, oldNodes } = this.#settings;
    return {
      condition: "pinned-moved",
      with: { ...config.pin, nodes: oldNodes },
      says: "no pinned pod is on an old machine, or without a place",
    };
  }

  copiesKept(machines: readonly MachineRef[]): Requirement {
    return {
      condition: "copies-kept",
      with: { machines: [...machines], lose: [...this.#settings.config.keep.lose] },
      says: "no old volume lies on a partition that the reset wipes or locks",
    };
  }

  copiesReadable(): Requirement {
    const { old, config } = this.#settings;
    return {
      condition: "copies-kept",
      with: { machines: [...old], lose: [...config.keep.lose], encryptionOnly: true },
      says: "encrypted data disks of the old machines can be opened after a reset",
    };
  }

  drainAllowed(nodes: readonly string[]): Requirement {
    return {
      condition: "drain-allowed",
      with: { nodes: [...nodes], acknowledge: [...this.#settings.config.acknowledge] },
      says: `every pod on ${nodes.join(", ")} may be evicted, and no budget forbids it for good`,
    };
  }

  gone(machines: readonly MachineRef[]): Requirement {
    const nodes = machines.map(({ node }) => node);
    return { condition: "nodes-gone", with: { nodes }, says: `${nodes.join(", ")} is no node any more` };
  }

  keptUntil(): Requirement {
    const { config, oldNodes } = this.#settings;
    return {
      condition: "kept-until",
      with: { date: config.keep.until, machines: oldNodes },
      says: `the old disks stay until ${config.keep.until} (told when it is over)`,
    };
  }
}
