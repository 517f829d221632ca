# An example stack of plan `vpc`: a self-managed cluster on AWS into another VPC. 24 worker pools in three zones, 72 Auto
# Scaling groups, about 200 nodes. Copy it, fill in your own names, and read docs/vpc.md. Every key is explained
# there. A test parses this file (test/docs/), so it cannot drift from the program.
config:
  cluster-migration:plan: vpc
  # Change it with `pulumi config set stage NAME`, one stage at a time, never with --target.
  cluster-migration:stage: baseline
  # Evidence and snapshots. Keep this folder: it proves what was done and holds the drain's journal. The snapshots in it hold
  # every Secret of the cluster: put it on an encrypted disk, not into git.
  cluster-migration:out: out

  cluster-migration:cluster:
    # Never change it once the stack is in use: it identifies the cluster to the Kubernetes provider.
    name: prod
    kubeconfig: ~/.kube/prod.yaml
    context: migration@prod

  cluster-migration:vpc:
    # Credentials come from where the AWS SDK finds them: environment, profile, instance role. Never from this file.
    aws:
      region: eu-central-1

    # Value of the tag `KubernetesCluster` on all of the cluster's resources. It is used to find workers.
    clusterTag: prod

    # The CIDRs of pods, services and both VPCs must not overlap.
    pods: 10.244.0.0/16
    services: 172.20.0.0/16

    # The old VPC, as it is today. `name` is its tag `Name`.
    old:
      name: prod
      cidrs: [10.20.0.0/16]
      zones:
        eu-central-1a: { private: 10.20.0.0/19, public: 10.20.96.0/22 }
        eu-central-1b: { private: 10.20.32.0/19, public: 10.20.100.0/22 }
        eu-central-1c: { private: 10.20.64.0/19, public: 10.20.104.0/22 }
      natGateways: true

    # The new VPC. Use the same zones, because EBS volumes cannot leave their zone.
    new:
      name: prod-2
      cidrs: [10.64.0.0/16]
      zones:
        eu-central-1a: { private: 10.64.0.0/19, public: 10.64.96.0/22 }
        eu-central-1b: { private: 10.64.32.0/19, public: 10.64.100.0/22 }
        eu-central-1c: { private: 10.64.64.0/19, public: 10.64.104.0/22 }
      natGateways: true

    # Appended to the names of new resources that would conflict with old ones. Existing resources keep their names.
    suffix: -migration

    controlPlane:
      # Its security group in the old VPC. From stage `shared`, this group and the new workers' group allow each other.
      securityGroup: sg-0123456789abcdef0
      # The control plane moves after the workers. Without `move` it stays where it is.
      move:
        # Its security group in the new VPC. Names are unique per VPC, so you can reuse the old one.
        securityGroup: prod-control-plane
        # The machines' current launch settings. `userData` takes a custom template; the default calls
        # /etc/kubernetes/control-plane.sh of the image.
        instanceProfile: prod-control-plane
        image: ami-0123456789abcdef0
        instanceType: m6i.xlarge
        # Each is an Auto Scaling group of one machine, and a volume with etcd's data. They move in this order, each in a stage
        # of its own. If etcd has a separate machine and group, `etcdGroup` names it.
        members:
          - { name: a, zone: eu-central-1a, group: prod-control-plane-a, volume: vol-0123456789abcdefa }
          - { name: b, zone: eu-central-1b, group: prod-control-plane-b, volume: vol-0123456789abcdefb }
          - { name: c, zone: eu-central-1c, group: prod-control-plane-c, volume: vol-0123456789abcdefc }
        # How clients outside of the cluster reach the API server.
        api:
          names: [api.apps.example.com]
          loadBalancer: prod-api
          targetGroup: prod-api-6443
          # The same as controlPlane.apiPort, because the names point directly to a machine for a while.
          listenerPort: 6443
          # CIDRs of clients outside the two VPCs.
          admits: [10.0.0.0/8]
          healthCheck: { protocol: HTTPS, path: /readyz }

    # Final clean-up: unsuffixed workers replace the suffixed ones, and the old VPC is deleted. Without `finish` both stay.
    finish:
      # Use `keep` if anything else still runs in the old VPC.
      oldNetwork: delete
      # true: workers with suffix are drained. false: they are left to empty over time, and the stage waits for you.
      evict: false

    # Settings shared by all workers. Use the current names.
    workers:
      securityGroup: prod-workers
      role: prod-workers
      instanceProfile: prod-workers
      managedPolicies: ["arn:aws:iam::aws:policy/AmazonEC2ContainerRegistryReadOnly"]
      inlinePolicies:
        describe:
          Version: "2012-10-17"
          Statement:
            - { Effect: Allow, Action: ["ec2:DescribeInstances", "ec2:DescribeTags"], Resource: "*" }
      image: ami-0123456789abcdef0
      # The cluster autoscaler finds its groups by these tags.
      tags: { k8s.io/cluster-autoscaler/enabled: "true", k8s.io/cluster-autoscaler/prod: owned }
      # {cluster}, {pool}, {zone}, {purchase}; the suffix comes last.
      groupName: "{cluster}-{pool}-{zone}-{purchase}"

    # One group for each pool, zone and purchase option. `size` is that of each group; `desired` applies when a group is
    # created. After that, the autoscaler and the drain own it.
    pools:
      # Behind the load balancer: only these are targets.
      - name: edge
        instanceTypes: [c6i.xlarge]
        size: { min: 1, desired: 3, max: 6 }
        labels: { pool: edge }
        ingress: true
      - name: general-1
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-1 }
      - name: general-2
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-2 }
      - name: general-3
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-3 }
      - name: general-4
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-4 }
      - name: general-5
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-5 }
      - name: general-6
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-6 }
      - name: general-7
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-7 }
      - name: general-8
        instanceTypes: [m6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: general-8 }
      - name: memory-1
        instanceTypes: [r6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: memory-1 }
      - name: memory-2
        instanceTypes: [r6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: memory-2 }
      - name: memory-3
        instanceTypes: [r6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: memory-3 }
      - name: memory-4
        instanceTypes: [r6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: memory-4 }
      - name: memory-5
        instanceTypes: [r6i.2xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: memory-5 }
      - name: compute-1
        instanceTypes: [c6i.4xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: compute-1 }
      - name: compute-2
        instanceTypes: [c6i.4xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: compute-2 }
      - name: compute-3
        instanceTypes: [c6i.4xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: compute-3 }
      - name: compute-4
        instanceTypes: [c6i.4xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: compute-4 }
      - name: compute-5
        instanceTypes: [c6i.4xlarge]
        size: { min: 1, desired: 3, max: 8 }
        labels: { pool: compute-5 }
      - name: batch-1
        instanceTypes: [m6a.2xlarge, m6i.2xlarge, m5.2xlarge]
        purchase: [spot]
        size: { min: 1, desired: 2, max: 10 }
        labels: { pool: batch-1 }
        taints: [{ key: spot, value: "true", effect: NoSchedule }]
      - name: batch-2
        instanceTypes: [m6a.2xlarge, m6i.2xlarge, m5.2xlarge]
        purchase: [spot]
        size: { min: 1, desired: 2, max: 10 }
        labels: { pool: batch-2 }
        taints: [{ key: spot, value: "true", effect: NoSchedule }]
      - name: batch-3
        instanceTypes: [m6a.2xlarge, m6i.2xlarge, m5.2xlarge]
        purchase: [spot]
        size: { min: 1, desired: 2, max: 10 }
        labels: { pool: batch-3 }
        taints: [{ key: spot, value: "true", effect: NoSchedule }]
      - name: batch-4
        instanceTypes: [m6a.2xlarge, m6i.2xlarge, m5.2xlarge]
        purchase: [spot]
        size: { min: 1, desired: 2, max: 10 }
        labels: { pool: batch-4 }
        taints: [{ key: spot, value: "true", effect: NoSchedule }]
      - name: batch-5
        instanceTypes: [m6a.2xlarge, m6i.2xlarge, m5.2xlarge]
        purchase: [spot]
        size: { min: 1, desired: 2, max: 10 }
        labels: { pool: batch-5 }
        taints: [{ key: spot, value: "true", effect: NoSchedule }]

    # The ingress controller's Service and the load balancer in front of its NodePort.
    ingress:
      namespace: ingress-nginx
      service: ingress-nginx-controller
      nodePort: 30443
      listenerPort: 443
      loadBalancer: prod-ingress
      targetGroup: prod-ingress-443
      internal: true
      # CIDRs of clients outside the two VPCs. A network load balancer preserves client addresses.
      admits: [10.0.0.0/8]
      # Checks the node port itself, which answers with both traffic policies; a healthCheckNodePort answers only with Local.
      healthCheck: { protocol: TCP, intervalSeconds: 10, healthyThreshold: 3, unhealthyThreshold: 3 }
      deregistrationDelaySeconds: 300

    dns:
      zoneId: Z0123456789ABCDEFGHIJ
      zone: apps.example.com
      names: ["*.apps.example.com"]
      # Lower it well before the migration, because stage `dns` waits for the longest old TTL.
      ttlSeconds: 60
      # Resolvers to check. Use your clients' resolvers; this machine must reach them. A VPC's own resolver answers only
      # inside its VPC.
      resolvers: ["10.20.0.2:53"]

    # Pods that would be lost for good (no controller, or data in an emptyDir) stop the gate until they are named here, one
    # by one: `acknowledge: [shop/debug-shell]`.
    drain:
      acknowledge: []
      # Maximum number of nodes drained in parallel. Within that limit, PodDisruptionBudgets set the pace.
      maxNodesAtOnce: 60
      timeoutSeconds: 14400
      # For the forecast in the preview: measure them on your own workloads.
      readySeconds: 20
      terminationSeconds: 10

    # For the snapshot before each irreversible stage.
    etcd:
      endpoints: ["https://10.20.10.11:2379", "https://10.20.42.11:2379", "https://10.20.74.11:2379"]
      cacert: /etc/cluster-migration/etcd-ca.crt
      cert: /etc/cluster-migration/etcd-client.crt
      key: /etc/cluster-migration/etcd-client.key

    verify:
      successes: 3
      intervalSeconds: 10
      timeoutSeconds: 1800

    # Maps Pulumi names to ids of existing resources, which `baseline` imports instead of creating. docs/vpc.md says how to
    # fill it in; `pulumi preview` shows the names.
    adopt: {}
