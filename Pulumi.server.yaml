# An example stack of plan `server`: a Talos cluster from two small machines to one dedicated server. Copy it, fill in your own
# names, and read docs/server.md. Every key is explained there. A test parses this file (test/docs/), so it cannot drift
# from the program.
config:
  cluster-migration:plan: server
  # Change it with `pulumi config set stage NAME`, one stage at a time, never with --target.
  cluster-migration:stage: capacity
  # Evidence and snapshots. Keep it. The snapshots in it hold every Secret of the cluster: put it on an encrypted disk, not into git.
  cluster-migration:out: out

  cluster-migration:cluster:
    # Never change it once the stack is in use: it identifies the cluster to the Kubernetes provider, whatever its endpoint is.
    name: sites
    kubeconfig: ~/.kube/sites.yaml
    context: admin@sites

  cluster-migration:server:
    # One release for the cluster, for `talosctl` on this machine, and for the new machine's image.
    talos: { version: v1.13.9, config: ~/.talos/config }

    # Nodes as `kubectl get nodes` shows them; addresses as talosctl and the API's clients use them.
    machines:
      controlPlane: { node: small-1, address: 203.0.113.10 }
      workers: [{ node: small-2, address: 203.0.113.11 }]
      new:
        node: big-1
        address: 198.51.100.20
        # The size you ordered. It is checked again after the machine joins.
        cpu: "16"
        memory: 64Gi
        disk: 900Gi
        # Its whole machine config, made from that of small-1. Holds every key of the cluster.
        config: ~/.talos/big-1.yaml

    # The endpoint that replaces https://203.0.113.10:6443. The API's certificate must already include the name.
    endpoint: { name: api.example.com, port: 6443, tryMinutes: 3, issuers: overlap }

    # The Route 53 zone of these names. Leave zoneId out if they are elsewhere: then you change them when a stage asks for it.
    dns:
      zoneId: Z0123456789ABCDEFGHIJ
      ttlSeconds: 60
      # Resolvers to check. Use your visitors' resolvers.
      resolvers: ["1.1.1.1:53", "8.8.8.8:53"]
    sites: [www.example.com, shop.example.com]

    # node_exporter of both machines, for the last week's peaks.
    prometheus: { url: "http://prometheus.example.com:9090" }

    # From https://github.com/siderolabs/talos/releases: the image, sha256sum.txt, and cosign's bundle for that.
    image:
      file: ~/Downloads/metal-amd64.iso
      checksums: ~/Downloads/sha256sum.txt
      bundle: ~/Downloads/sha256sum.txt.bundle

    # The label that pins applications to a machine. They follow when the label moves.
    pin: { key: example.com/sites, value: "true" }

    # Volumes on a machine's own disk, and the application to stop while each is copied.
    volumes:
      - { claim: shop/data, application: shop/StatefulSet/db }
      - { claim: shop/uploads, application: shop/Deployment/shop }
    copy:
      # Any image with sh, tar and sha256sum, pinned by digest.
      image: docker.io/library/busybox@sha256:0000000000000000000000000000000000000000000000000000000000000000

    # Pods that may be lost when machines are drained, listed individually: [shop/debug-shell].
    acknowledge: []

    # End of the contract for the small machines. Until then their disks are an emergency copy.
    keep: { until: "2027-03-31" }

    verify: { successes: 3, intervalSeconds: 5, timeoutSeconds: 900 }
