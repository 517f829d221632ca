# Enough for every stage of plan `vpc` in copy mode, forward and back. Explained in docs/permissions.md.
# Repeat the Role and RoleBinding in ingress-nginx for each entry of `vpc.ingresses`.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cluster-migration-vpc-copy
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: cluster-migration-vpc-copy
rules:
  # The cluster's identity is the UID of kube-system.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list]
  # The inventory; drains watch pods and budgets.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [replicationcontrollers, services, persistentvolumeclaims, persistentvolumes]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments, statefulsets, replicasets, daemonsets]
    verbs: [list]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch]
  # The Kubernetes provider watches the events of each object that it writes.
  - apiGroups: [""]
    resources: [events]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [list]
  - apiGroups: [storage.k8s.io]
    resources: [volumeattachments, csinodes]
    verbs: [list]
  # Taint, cordon; and the Node of an instance that was ended, where no cloud controller deletes it.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, patch, delete]
  # Drains, and the move of the ingress pods: eviction only, no right to delete a pod.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: cluster-migration-vpc-copy
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-migration-vpc-copy
subjects:
  - kind: ServiceAccount
    name: cluster-migration-vpc-copy
    namespace: kube-system
---
# The new NodePort Service, named SERVICE + suffix. The owner's Service cannot be changed.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cluster-migration-vpc-copy
  namespace: ingress-nginx
rules:
  - apiGroups: [""]
    resources: [services]
    resourceNames: [controller-migration]
    verbs: [get, create, patch, delete]
  # The Kubernetes provider watches a Service that it deletes.
  - apiGroups: [""]
    resources: [services]
    verbs: [watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cluster-migration-vpc-copy
  namespace: ingress-nginx
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cluster-migration-vpc-copy
subjects:
  - kind: ServiceAccount
    name: cluster-migration-vpc-copy
    namespace: kube-system
---
# The record of the stage last begun, and the lock.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cluster-migration-vpc-copy
  namespace: kube-system
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [cluster-migration]
    verbs: [get, create, patch, delete]
  # A watch of a collection cannot be limited to one name.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, watch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [cluster-migration]
    verbs: [get, update]
  # A create has no name in its path, so it cannot be limited to one name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cluster-migration-vpc-copy
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: cluster-migration-vpc-copy
subjects:
  - kind: ServiceAccount
    name: cluster-migration-vpc-copy
    namespace: kube-system
