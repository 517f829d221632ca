# Plan vpc in copy mode, for a cluster that kOps created (docs/vpc-copy.md).
# `make adopt STACK=move CONTEXT=YOUR-CONTEXT WRITE=1` writes such a file for your cluster.
config:
  cluster-migration:plan: vpc
  cluster-migration:stage: baseline
  cluster-migration:cluster: { name: k8s, kubeconfig: ~/.kube/config, context: k8s.example.com }
  cluster-migration:vpc:
    aws: { region: eu-central-1 }
    clusterTag: k8s.example.com
    pods: 100.96.0.0/11
    services: 100.64.0.0/13
    old:
      owner: kops
      name: k8s.example.com
      id: vpc-0123456789abcdef0
      cidrs: [172.20.0.0/16]
      routeTables: [rtb-0123456789abcdef0]
      securityGroups: [sg-0123456789abcdef1]
    new:
      name: k8s-2
      cidrs: [10.64.0.0/16]
      zones:
        eu-central-1a: { public: 10.64.0.0/19 }
        eu-central-1b: { public: 10.64.32.0/19 }
        eu-central-1c: { public: 10.64.64.0/19 }
    controlPlane: { securityGroup: sg-0123456789abcdef0, apiPort: 443 }
    workers: { securityGroup: k8s-workers }
    pools:
      - { name: nodes, from: nodes.k8s.example.com, subnets: public, size: { min: 3, desired: 6, max: 12 } }
    ingresses:
      - name: public
        namespace: ingress-nginx
        service: controller
        selector: { app.kubernetes.io/name: ingress-nginx }
        policy: Local
        oldBalancer: a0123456789abcdef0123456789abcde
        loadBalancer: k8s-public
        internal: false
        ports:
          - { listener: 80, targetPort: http }
          - { listener: 443, targetPort: https }
        dns:
          - { zoneId: Z0123456789ABCDEFGHIJ, names: [example.com, "*.apps.example.com"] }
    etcd:
      endpoints: ["https://172.20.32.10:4001", "https://172.20.64.10:4001", "https://172.20.96.10:4001"]
      cacert: etcd/ca.crt
      cert: etcd/client.crt
      key: etcd/client.key
