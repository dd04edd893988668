# yaml-language-server: $schema=node_modules/quorate/docs/reference/stack.schema.json
# (In a checkout of quorate, remove "node_modules/quorate/" from the line above.)
# What stands on a cluster: Skipper as ingress proxy behind the load balancers, and web applications behind it.
#
# Copy this file to Pulumi.<stack>.yaml beside Pulumi.yaml, a stack of its own beside the cluster's, then run
# `pulumi stack init <stack>` with the passphrase of the cluster's stack, whose outputs it reads. docs/reference/configuration.md
# explains every key, docs/guide/workloads.md what an application gets without asking: a budget, replicas on different nodes,
# a pause before each pod stops.
config:
  quorate:layer: workloads

  quorate:workloads:
    # The stack that made the cluster, as with Pulumi.small.yaml. Run `pulumi up` there first. That of another project is
    # written ORGANIZATION/PROJECT/STACK.
    cluster: prod

    ingress:
      # `none` when you install an ingress proxy yourself.
      controller: skipper
      image: ghcr.io/zalando/skipper:v0.26.0
      # Where it listens on its hosts, which the cluster's stack must say, too, and no other port that nobody serves:
      #   endpoint:
      #     ingress:
      #       - { name: ingress-http, port: 80, protocol: http, checkPath: /kube-system/healthz }
      port: 80
      # Told to end, it serves on for so long while its check fails: longer than the balancers take to notice, which is
      # fall x (interval + timeout) of endpoint.apiCheck, 4s by default.
      drain: 10s

    # Ingresses of your own name it, too, or none at all: it is the cluster's default.
    ingressClass: skipper

    applications:
      - name: shop
        # Must exist.
        namespace: default
        # A tag other than `latest`, or a digest.
        image: registry.example.org/shop:1.4.2
        args: ["--listen=:8080"]
        port: 8080
        # Answers 2xx while a pod can serve, and only then.
        readinessPath: /ready
        # Two are the fewest that a drain can move without an outage; with three, one may fail meanwhile.
        replicas: 3
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
          limits:
            # A pod that takes more is ended.
            memory: 256Mi
        # A number other than 0, which is root.
        user: 1000
        # The name that clients ask for; let it lead to the cluster's virtual address.
        host: shop.example.org

      # What must be said, and nothing else.
      - name: admin
        image: registry.example.org/admin:2.0.1
        port: 8080
        readinessPath: /healthz
        resources:
          requests: { cpu: 50m, memory: 64Mi }
          limits: { memory: 128Mi }
        host: admin.example.org

    # Velero backs up all namespaces every night to a store of the cluster's snapshots, here `offsite`, which the cluster's stack
    # must have. It encrypts nothing, so Secrets are left out, or `inClear`. docs/guide/backups.md
    # backups: { store: offsite, secrets: leftOut }
