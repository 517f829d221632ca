/** The requirements that gates and checks of the plan `server` use. */
import type { Requirement } from "../../analysis/conditions/index.ts";
import type { MachineRef } from "../../cluster/talos/machines.ts";
import { drainAllowed, nodesReady, workloadsReady } from "../requirements.ts";
import type { Settings } from "./settings.ts";

export class Requirements {
  readonly #settings: Settings;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  readonly nodesReady = nodesReady;
  readonly workloadsReady = workloadsReady;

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

  talosVersion(machines: readonly MachineRef[]): Requirement {
    const { version: release } = this.#settings.config.talos;
    return {
      condition: "talos-version",
      with: { machines: machines.map(({ address }) => address), release },
      says: `talosctl and ${machines.map(({ node }) => node).join(", ")} are at Talos ${release}`,
    };
  }

  voters(voters: number): Requirement {
    return {
      condition: "etcd-members",
      with: { voters },
      says:
        voters === 1
          ? "etcd has one healthy voter and no learner"
          : `etcd has ${voters} voters, healthy and in sync`,
    };
  }

  mayJoin(): Requirement {
    const { controlPlane, new: newMachine } = this.#settings;
    return {
      condition: "member-may-join",
      with: { stays: controlPlane.node, joins: newMachine.node, address: newMachine.address },
      says: `${controlPlane.node} is the only control plane, and its etcd member is healthy`,
    };
  }

  loadFits(): Requirement {
    const { config, size } = this.#settings;
    const { reservePercent } = config.prometheus;
    return {
      condition: "machine-fits",
      with: { cpuCores: size.cpuCores, memoryBytes: size.memoryBytes, reservePercent },
      says: `last week's peak load of all old machines fits on ${config.machines.new.node}, with ${reservePercent} % to spare`,
    };
  }

  volumesFit(): Requirement {
    const { claims, size } = this.#settings;
    return {
      condition: "volumes-fit",
      with: { claims, bytes: size.diskBytes, subject: "cluster-migration:server.machines.new.disk" },
      says: "the volumes that move fit on the new machine's disk",
    };
  }

  /** @param moving  some volumes may be partly moved */
  volumesListed(moving = false): Requirement {
    const { claims, oldNodes: nodes } = this.#settings;
    return {
      condition: "volumes-listed",
      with: { nodes, claims, ...(moving ? { moving } : {}) },
      says: "the config lists every volume on an old machine's local disk",
    };
  }

  noVolumeOn({ node }: MachineRef): Requirement {
    return {
      condition: "volumes-listed",
      with: { nodes: [node], claims: [] },
      says: `no claim's volume exists only on ${node}`,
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
      says: `the label ${key}=${value} is on ${nodes.join(", ")}`,
    };
  }

  kubeconfigUsesName(): Requirement {
    const { name, port } = this.#settings.api;
    return {
      condition: "called-by",
      with: { host: name, port },
      says: `the stack's kubeconfig connects to ${name}, not to an IP address`,
    };
  }

  certificate({ node, address }: MachineRef): Requirement {
    const { name } = this.#settings.api;
    return {
      condition: "certificate-names",
      with: { servers: [address], names: [name] },
      says: `the API server on ${node} responds, and its certificate includes ${name}`,
    };
  }

  kubePrism(): Requirement {
    return {
      condition: "kube-prism-on",
      with: { machines: this.#settings.old.map(({ address }) => address) },
      says: "kubelets reach the API through KubePrism (warning only)",
    };
  }

  sitesServed({ node, address }: MachineRef): Requirement {
    const { sitePort: port } = this.#settings.config;
    return {
      condition: "machine-listens",
      with: { address, port, what: "the sites" },
      says: `${node} accepts connections for the sites on port ${port}`,
    };
  }

  namesPointTo(names: readonly string[], { node, address }: MachineRef): Requirement {
    return {
      condition: "names-lead-to",
      with: { names: [...names], address },
      says: `every resolver points ${names.join(", ")} to ${node} (${address})`,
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
      says: `every machine uses the endpoint ${named}, which issues new tokens${alone ? " and is the only accepted issuer" : ""}`,
    };
  }

  tokensShortLived(): Requirement {
    const { tokenWaitSeconds: seconds, overlap, config } = this.#settings;
    return {
      condition: "tokens-short-lived",
      with: { seconds, restarts: !overlap || config.endpoint.restartSlowPods },
      says: `kubelets renew every token within ${Math.round(seconds / 60)} minutes (warning only)`,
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
      says: `every pod's token was issued by ${named} and is accepted`,
    };
  }

  joinConfig(): Requirement {
    const { controlPlane, new: newMachine, oldNodes, config } = this.#settings;
    return {
      condition: "join-config-fits",
      with: {
        machine: controlPlane.address,
        node: newMachine.node,
        address: newMachine.address,
        taken: oldNodes,
        release: config.talos.version,
      },
      says: `the config of ${newMachine.node} is valid, has this cluster's keys and etcd settings, and uses a unique name and addresses`,
    };
  }

  nodeSize(): Requirement {
    const { size, new: newMachine } = this.#settings;
    return {
      condition: "node-size",
      with: { node: newMachine.node, cpuMillis: size.cpuCores * 1_000, memoryBytes: size.memoryBytes },
      says: `${newMachine.node} is as large as ordered`,
    };
  }

  twoVotersReport(): Requirement {
    return {
      condition: "two-voters",
      with: { node: this.#settings.new.node },
      says: "how long etcd has needed both voters (report only)",
    };
  }

  claimsFree(): Requirement {
    return {
      condition: "claims-free",
      with: { volumes: [...this.#settings.config.volumes] },
      says: "only the applications that will be stopped use the volumes",
    };
  }

  claimsMoved(): Requirement {
    const { claims, new: newMachine } = this.#settings;
    return {
      condition: "claims-on",
      with: { claims, node: newMachine.node },
      says: `every claim's volume is on ${newMachine.node}`,
    };
  }

  podsMoved(): Requirement {
    const { config, oldNodes } = this.#settings;
    return {
      condition: "pinned-moved",
      with: { ...config.pin, nodes: oldNodes },
      says: "no pinned pod is on an old machine or unscheduled",
    };
  }

  copiesKept(machines: readonly MachineRef[]): Requirement {
    return {
      condition: "copies-kept",
      with: { machines: [...machines], lose: [...this.#settings.config.keep.lose] },
      says: "no old volume is on a partition that the reset wipes or locks",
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
    return drainAllowed(nodes, this.#settings.config.acknowledge);
  }

  nodesGone(machines: readonly MachineRef[]): Requirement {
    const nodes = machines.map(({ node }) => node);
    return {
      condition: "nodes-gone",
      with: { nodes },
      says: `the cluster no longer has ${nodes.join(", ")}`,
    };
  }

  keptUntil(): Requirement {
    const { config, oldNodes } = this.#settings;
    return {
      condition: "kept-until",
      with: { date: config.keep.until, machines: oldNodes },
      says: `the old disks are kept until ${config.keep.until} (reported once that date has passed)`,
    };
  }
}
