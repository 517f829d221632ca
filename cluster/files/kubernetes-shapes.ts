/** Schemas for the fields that are read from Kubernetes objects. All other fields are ignored. */
import { z } from "zod";
import { wholeValue } from "../quantity.ts";

const Texts = z.record(z.string(), z.string());
const Name = z.string().min(1);

const isQuantity = (text: string): boolean => {
  try {
    return text.length <= 40 && !/[eE][+-]?\d{3}/.test(text) && Number.isFinite(wholeValue(text));
  } catch {
    return false;
  }
};
/** A manifest may write a quantity as a number. */
const Quantities = z.record(
  z.string(),
  z.union([z.string(), z.number()]).transform(String).refine(isQuantity, "a quantity, such as 250m or 1.5Gi"),
);

const Metadata = z.object({
  name: Name,
  uid: z.string().optional(),
  generation: z.number().optional(),
  labels: Texts.optional(),
  annotations: Texts.optional(),
  deletionTimestamp: z.string().optional(),
  finalizers: z.array(z.string()).optional(),
  ownerReferences: z
    .array(
      z.object({ kind: z.string(), name: z.string(), uid: z.string(), controller: z.boolean().optional() }),
    )
    .optional(),
});
/** kubectl applies a manifest without a namespace to the context's namespace, which is usually `default`. */
const Namespaced = Metadata.extend({ namespace: Name.default("default") });

const Conditions = z
  .array(z.object({ type: z.string(), status: z.string(), lastTransitionTime: z.string().optional() }))
  .optional();

const Requirement = z.object({
  key: z.string(),
  operator: z.enum(["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]),
  values: z.array(z.string()).optional(),
});
const NodeSelector = z.object({
  nodeSelectorTerms: z.array(
    z.object({
      matchExpressions: z.array(Requirement).optional(),
      matchFields: z.array(Requirement).optional(),
    }),
  ),
});

const LabelSelector = z
  .object({
    matchLabels: Texts.optional(),
    matchExpressions: z
      .array(
        z.object({
          key: z.string(),
          operator: z.enum(["In", "NotIn", "Exists", "DoesNotExist"]),
          values: z.array(z.string()).optional(),
        }),
      )
      .optional(),
  })
  .optional();

const PodAffinity = z
  .object({
    requiredDuringSchedulingIgnoredDuringExecution: z
      .array(
        z.object({
          labelSelector: LabelSelector,
          namespaces: z.array(z.string()).optional(),
          namespaceSelector: LabelSelector,
          topologyKey: z.string(),
        }),
      )
      .optional(),
  })
  .optional();

const Node = z.object({
  metadata: Metadata,
  spec: z
    .object({
      unschedulable: z.boolean().optional(),
      providerID: z.string().optional(),
      taints: z
        .array(z.object({ key: z.string(), value: z.string().optional(), effect: z.string() }))
        .optional(),
    })
    .optional(),
  status: z.object({
    // Some virtual nodes report an invalid version, such as `kwok-v0.6.0`. Only the version checks reject it.
    nodeInfo: z.object({ kubeletVersion: z.string(), osImage: z.string().optional() }).optional(),
    addresses: z.array(z.object({ type: z.string(), address: z.string() })).optional(),
    conditions: Conditions,
    allocatable: Quantities.optional(),
  }),
});

const Container = z.object({
  image: z.string().optional(),
  command: z.array(z.string()).optional(),
  args: z.array(z.string()).optional(),
  env: z.array(z.object({ name: z.string(), value: z.coerce.string().optional() })).optional(),
  envFrom: z.array(z.object({})).optional(),
  volumeMounts: z
    .array(z.object({ name: z.string(), readOnly: z.boolean().optional(), subPath: z.string().optional() }))
    .optional(),
  restartPolicy: z.string().optional(),
  ports: z
    .array(
      z.object({
        containerPort: z.number(),
        hostPort: z.number().optional(),
        protocol: z.string().optional(),
        hostIP: z.string().optional(),
      }),
    )
    .optional(),
  resources: z.object({ requests: Quantities.optional() }).optional(),
});

const Pod = z.object({
  metadata: Namespaced,
  spec: z.object({
    nodeName: z.string().optional(),
    hostNetwork: z.boolean().optional(),
    containers: z.array(Container),
    initContainers: z.array(Container).optional(),
    // All keys are kept, because a volume without a source is an emptyDir.
    volumes: z
      .array(
        z.looseObject({
          name: z.string(),
          emptyDir: z.unknown().optional(),
          hostPath: z.object({ path: z.string(), type: z.string().optional() }).optional(),
          ephemeral: z.unknown().optional(),
          persistentVolumeClaim: z.object({ claimName: z.string() }).optional(),
        }),
      )
      .optional(),
    terminationGracePeriodSeconds: z.number().nonnegative().optional(),
    priority: z.number().int().optional(),
    preemptionPolicy: z.string().optional(),
    tolerations: z
      .array(
        z.object({
          key: z.string().optional(),
          operator: z.string().optional(),
          value: z.string().optional(),
          effect: z.string().optional(),
        }),
      )
      .optional(),
    nodeSelector: Texts.optional(),
    affinity: z
      .object({
        nodeAffinity: z
          .object({ requiredDuringSchedulingIgnoredDuringExecution: NodeSelector.optional() })
          .optional(),
        podAffinity: PodAffinity,
        podAntiAffinity: PodAffinity,
      })
      .optional(),
    topologySpreadConstraints: z
      .array(
        z.object({
          topologyKey: z.string(),
          maxSkew: z.number(),
          minDomains: z.number().optional(),
          whenUnsatisfiable: z.string(),
          labelSelector: LabelSelector,
          matchLabelKeys: z.array(z.string()).optional(),
          nodeAffinityPolicy: z.string().optional(),
          nodeTaintsPolicy: z.string().optional(),
        }),
      )
      .optional(),
    resources: z.object({ requests: Quantities.optional() }).optional(),
    overhead: Quantities.optional(),
  }),
  status: z
    .object({
      phase: z.enum(["Pending", "Running", "Succeeded", "Failed", "Unknown"]).optional(),
      conditions: Conditions,
      hostIP: z.string().optional(),
      podIP: z.string().optional(),
      podIPs: z.array(z.object({ ip: z.string() })).optional(),
    })
    .optional(),
});

const Counts = z.number().int().nonnegative();

/** A controller that creates pods from a template. */
const Workload = z.object({
  metadata: Namespaced,
  spec: z.object({
    replicas: Counts.optional(),
    template: z
      .object({
        metadata: z.object({ labels: Texts.optional() }).optional(),
        spec: z.object({ nodeName: z.string().optional() }).optional(),
      })
      .optional(),
  }),
  status: z.object({ readyReplicas: Counts.optional() }).optional(),
});

/** The API server also rejects any other string, such as a quoted number. */
const NumberOrPercentage = z
  .union([z.number(), z.string()])
  .refine(
    (value) => (typeof value === "number" ? Counts.safeParse(value).success : /^\d{1,9}%$/.test(value)),
    'a whole number without quotes, or a percentage such as "50%"',
  );

const PodDisruptionBudget = z.object({
  metadata: Namespaced,
  spec: z.object({
    selector: LabelSelector,
    minAvailable: NumberOrPercentage.optional(),
    maxUnavailable: NumberOrPercentage.optional(),
    unhealthyPodEvictionPolicy: z.enum(["IfHealthyBudget", "AlwaysAllow"]).optional(),
  }),
  status: z
    .object({
      observedGeneration: z.number().optional(),
      expectedPods: Counts.optional(),
      currentHealthy: Counts.optional(),
      desiredHealthy: Counts.optional(),
      disruptionsAllowed: Counts.optional(),
      conditions: z
        .array(
          z.object({ status: z.string(), reason: z.string().default(""), message: z.string().default("") }),
        )
        .optional(),
    })
    .optional(),
});

const ServicePort = z.object({
  port: z.number(),
  nodePort: z.number().optional(),
  targetPort: z.union([z.number(), z.string()]).optional(),
  protocol: z.string().optional(),
});
const BalancerStatus = z.object({
  ingress: z.array(z.object({ hostname: z.string().optional() })).optional(),
});

const Service = z.object({
  metadata: Namespaced,
  spec: z.object({
    type: z.string().optional(),
    selector: Texts.optional(),
    externalTrafficPolicy: z.enum(["Cluster", "Local"]).optional(),
    loadBalancerClass: z.string().optional(),
    healthCheckNodePort: z.number().optional(),
    loadBalancerSourceRanges: z.array(z.string()).optional(),
    ports: z.array(ServicePort).optional(),
  }),
  status: z.object({ loadBalancer: BalancerStatus.optional() }).optional(),
});

const List = z.array(z.string()).optional();

/** Validating or mutating. */
const WebhookConfiguration = z.object({
  metadata: Metadata,
  webhooks: z
    .array(
      z.object({
        name: z.string(),
        failurePolicy: z.string().optional(),
        clientConfig: z.object({
          service: z.object({ namespace: z.string(), name: z.string() }).optional(),
        }),
        rules: z
          .array(
            z.object({ apiGroups: List, operations: List, resources: List, scope: z.string().optional() }),
          )
          .optional(),
        matchConditions: z.array(z.unknown()).optional(),
        namespaceSelector: LabelSelector,
        objectSelector: LabelSelector,
      }),
    )
    .optional(),
});

/** An empty slice has `endpoints: null`, and nulls are removed before validation. */
const EndpointSlice = z.object({
  metadata: Namespaced,
  endpoints: z
    .array(
      z.object({
        conditions: z.object({ ready: z.boolean().optional() }).optional(),
        targetRef: z.object({ kind: z.string().optional(), name: z.string().optional() }).optional(),
      }),
    )
    .optional(),
});

const PersistentVolumeClaim = z.object({
  metadata: Namespaced,
  spec: z.object({ volumeName: z.string().optional(), accessModes: z.array(z.string()).optional() }),
});

/** All keys of the spec are kept, because one of them names the volume plugin. */
const PersistentVolume = z.object({
  metadata: Metadata,
  spec: z.looseObject({
    persistentVolumeReclaimPolicy: z.string().optional(),
    claimRef: z
      .object({ namespace: z.string().optional(), name: z.string().optional(), uid: z.string().optional() })
      .optional(),
    nodeAffinity: z.object({ required: NodeSelector.optional() }).optional(),
    csi: z.object({ driver: z.string() }).optional(),
  }),
  status: z.object({ phase: z.string().optional() }).optional(),
});

const VolumeAttachment = z.object({
  metadata: Metadata,
  spec: z.object({
    nodeName: z.string(),
    source: z.object({ persistentVolumeName: z.string().optional() }),
  }),
  status: z.object({ attached: z.boolean().optional() }).optional(),
});

/** `drivers` may be null, and nulls are removed before validation. */
const CSINode = z.object({
  metadata: Metadata,
  spec: z.object({
    drivers: z
      .array(z.object({ name: z.string(), allocatable: z.object({ count: Counts.optional() }).optional() }))
      .optional(),
  }),
});

export const SHAPES = {
  Namespace: z.object({ metadata: Metadata }),
  Node,
  Pod,
  Deployment: Workload,
  StatefulSet: Workload,
  ReplicaSet: Workload,
  ReplicationController: Workload,
  DaemonSet: Workload,
  PodDisruptionBudget,
  Service,
  EndpointSlice,
  ValidatingWebhookConfiguration: WebhookConfiguration,
  MutatingWebhookConfiguration: WebhookConfiguration,
  PersistentVolumeClaim,
  PersistentVolume,
  VolumeAttachment,
  CSINode,
} as const;

export type KnownKind = keyof typeof SHAPES;
