# An example stack of plan `upgrade`: three control planes with stacked etcd, ten workers, made by kubeadm.
# Copy it, fill in your own names, and read docs/upgrade.md. Every key is explained there.
# A test parses this file (test/docs/documents.test.ts), so it cannot drift from the program.
config:
  cluster-migration:plan: upgrade
  # Change it with `pulumi config set stage NAME`, one stage at a time, never with --target.
  cluster-migration:stage: inventory
  # Artefacts, evidence and snapshots. Keep this folder: it proves what was done and holds the drain's journal.
  # The snapshots in it hold every Secret of the cluster: put it on an encrypted disk, not into git.
  cluster-migration:out: out

  cluster-migration:cluster:
    # Never change it once the stack is in use: it identifies the cluster to the Kubernetes provider.
    name: prod
    # With several control planes its server is the first machine itself, no load balancer, while the control plane is
    # upgraded (docs/upgrade.md, "Several control-plane machines behind one address").
    kubeconfig: ~/.kube/prod.yaml
    context: migration@prod

  cluster-migration:upgrade:
    # In quotes. One minor above what runs now, or a later patch of the same minor.
    target: "v1.35.4"

    # Machines of the control plane in the order of their upgrade; the first gets `kubeadm upgrade apply`.
    # Default: all nodes with the label node-role.kubernetes.io/control-plane, by name.
    controlPlane: [cp-1, cp-2, cp-3]

    # The rehearsed drain (stages budget to uncordon): one worker, and a small workload that has to survive it.
    drill:
      node: worker-01
      namespace: ops-upgrade
      name: web
      image: registry.k8s.io/pause:3.10
      replicas: 3
      minAvailable: 2

    # One canary, then batches of 3, 4 and 5: every node exactly once. Without names the control planes come first
    # in the batches, so batch1 is cp-1 to cp-3. Use `batches` instead of `batchSizes` to name each node.
    rollout:
      canary: worker-01
      batchSizes: [3, 4, 5]

    # Every drain goes through the eviction API. Pods that would be lost for good (no controller, or data in an
    # emptyDir) stop the gate until they are named here, one by one: `acknowledge: [shop/debug-shell]`.
    drain:
      acknowledge: []
      # Per drain. On timeout the drain stops and lists what is left; it never forces anything.
      timeoutSeconds: 1800
      maxNodesAtOnce: 1
      # For the forecast in the preview: measure them on your own workloads.
      readySeconds: 20
      terminationSeconds: 30

    # List every member; each is queried individually. Use a client certificate that etcd accepts; on a kubeadm machine
    # /etc/kubernetes/pki/etcd has ca.crt, healthcheck-client.crt and healthcheck-client.key.
    etcd:
      endpoints:
        - https://10.0.10.11:2379
        - https://10.0.10.12:2379
        - https://10.0.10.13:2379
      cacert: ~/.config/cluster-migration/prod/etcd/ca.crt
      cert: ~/.config/cluster-migration/prod/etcd/healthcheck-client.crt
      key: ~/.config/cluster-migration/prod/etcd/healthcheck-client.key
      maxSnapshotAgeMinutes: 30

    # How a command reaches a machine. No local shell runs this argument list; ssh passes it to the remote login shell,
    # which must be a POSIX shell. There is no password prompt: BatchMode makes ssh fail instead of asking.
    machine:
      exec:
        - ssh
        - -o
        - BatchMode=yes
        - -o
        - ConnectTimeout=10
        - -o
        - ServerAliveInterval=15
        - -J
        - ops@bastion.prod.example.com
        - ops@{node}
        - sudo
        - -n
        - --
      # What is installed, and how. These are the defaults for Debian and Ubuntu with one addition: the package list
      # is refreshed first. {version} is v1.35.4, {package} is 1.35.4.
      installKubeadm:
        - [apt-mark, unhold, kubeadm]
        - [apt-get, update]
        - [apt-get, install, -y, "kubeadm={package}-*"]
        - [apt-mark, hold, kubeadm]
      installKubelet:
        - [apt-mark, unhold, kubelet, kubectl]
        - [apt-get, install, -y, "kubelet={package}-*", "kubectl={package}-*"]
        - [apt-mark, hold, kubelet, kubectl]
        - [systemctl, daemon-reload]
        - [systemctl, restart, kubelet]
      # Extra flags for `kubeadm upgrade plan`, `apply` and `node`. kubeadm 1.35 needs these on machines with cgroup v1:
      # kubeadmFlags:
      #   apply: [--ignore-preflight-errors=SystemVerification]
      #   node: [--ignore-preflight-errors=SystemVerification]
      timeoutSeconds: 900

    # A check passes after three successes in a row, 10 s apart, and fails after 15 minutes. A gate passes
    # after one success. For a minute, it retries conditions that can resolve on their own.
    verify:
      successes: 3
      intervalSeconds: 10
      timeoutSeconds: 900
      gateTimeoutSeconds: 60
