# Enough for `make adopt` and `pulumi preview` of plan `vpc` in copy mode. Read-only. Explained in docs/permissions.md.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cluster-migration-vpc-copy-preview
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cluster-migration-vpc-copy-preview
rules:
  # The cluster's identity is the UID of kube-system.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list]
  # The inventory: nodes, pods, workloads, budgets; the ingress Service; volumes and where they can be mounted.
  - apiGroups: [""]
    resources: [nodes, pods, replicationcontrollers, services, persistentvolumeclaims, persistentvolumes]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments, statefulsets, replicasets, daemonsets]
    verbs: [list]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [list]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments, csinodes]
    verbs: [list]
  # `make adopt` looks for host names and the Service CIDR.
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, servicecidrs]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cluster-migration-vpc-copy-preview
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-migration-vpc-copy-preview
subjects:
  - kind: ServiceAccount
    name: cluster-migration-vpc-copy-preview
    namespace: kube-system
---
# The record of the stage last begun.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cluster-migration-vpc-copy-preview
  namespace: kube-system
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cluster-migration]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cluster-migration-vpc-copy-preview
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cluster-migration-vpc-copy-preview
subjects:
  - kind: ServiceAccount
    name: cluster-migration-vpc-copy-preview
    namespace: kube-system
