# yaml-language-server: $schema=node_modules/quorate/docs/reference/stack.schema.json
# (In a checkout of quorate, remove "node_modules/quorate/" from the line above.)
# A cluster's workloads: the Skipper ingress controller behind the load balancers, and web applications behind it.
#
# Copy this file to Pulumi.<stack>.yaml next to Pulumi.yaml, as a second stack, then run
# `pulumi stack init <stack>` with the passphrase of the cluster's stack, whose outputs it reads. docs/reference/configuration.md
# explains every key, docs/guide/workloads.md the defaults: a PodDisruptionBudget, replicas on different nodes,
# and a preStop hook.
config:
  quorate:layer: workloads

  quorate:workloads:
    # The cluster's stack, such as Pulumi.small.yaml. Run `pulumi up` there first. For a stack of another project,
    # write ORGANIZATION/PROJECT/STACK.
    cluster: prod

    ingress:
      # `none` when you install an ingress controller yourself.
      controller: skipper
      image: ghcr.io/zalando/skipper:v0.26.0
      # Its port on the hosts. The cluster's stack must list the same port, and none that nothing serves:
      #   endpoint:
      #     ingress:
      #       - { name: ingress-http, port: 80, protocol: http, checkPath: /kube-system/healthz }
      port: 80
      # How long it serves after SIGTERM while its health check fails. Must exceed what the load balancers take to notice:
      # fall x (interval + timeout) of endpoint.apiCheck, 4s by default.
      drain: 10s

    # The cluster's default IngressClass.
    ingressClass: skipper

    applications:
      - name: shop
        # Must exist.
        namespace: default
        # A tag other than `latest`, or a digest.
        image: registry.example.org/shop:1.4.2
        args: ["--listen=:8080"]
        port: 8080
        # Responds with 2xx only while the pod can serve.
        readinessPath: /ready
        # Two are the fewest that a drain can move without an outage; with three, one may fail meanwhile.
        replicas: 3
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
          limits:
            # A container that uses more is killed.
            memory: 256Mi
        # A number other than 0, which is root.
        user: 1000
        # The DNS name that clients use; point it at the cluster's virtual IP.
        host: shop.example.org

      # Only the required keys.
      - name: admin
        image: registry.example.org/admin:2.0.1
        port: 8080
        readinessPath: /healthz
        resources:
          requests: { cpu: 50m, memory: 64Mi }
          limits: { memory: 128Mi }
        host: admin.example.org

    # Velero backs up all namespaces every night to a store of the cluster's snapshots, here `offsite`, which the cluster's stack
    # must have. It encrypts no objects, so Secrets are left out, or `inClear`. The files in volumes need the secret
    # `quorate:volumePassword`. docs/guide/backups.md
    # backups: { store: offsite, secrets: leftOut }
