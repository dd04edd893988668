# yaml-language-server: $schema=node_modules/quorate/docs/reference/stack.schema.json
# (In a checkout of quorate, remove "node_modules/quorate/" from the line above.)
# A bigger site: five control planes in three racks, pools of workers, ingress on hosts of its own, a bastion, a mirror.
#
# Copy this file to Pulumi.<stack>.yaml beside Pulumi.yaml, write your own addresses and host keys into it, then run
# `pulumi stack init <stack>`, which adds the lines that encrypt secrets. docs/reference/configuration.md explains every
# key, and so does an editor with YAML support, by the first line.
config:
  quorate:cluster:
    name: plant-7

    versions:
      kubernetes: v1.36.5
      etcd: v3.6.13
      containerd: v2.3.9
      runc: v1.5.2

    ssh:
      # A user other than root needs sudo without a password on every host.
      user: deploy
      port: 22
      # Every host is reached through this one. `quorate status` uses it, too.
      proxy:
        host: bastion.example.org
        port: 22
        user: deploy
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+bastion+x

    # Labels and taints belong to a pool. Workers that name no pool belong to `default`, which need not be listed.
    pools:
      - name: ingress
        labels:
          example.org/purpose: ingress
        taints:
          - key: example.org/purpose
            value: ingress
            effect: NoSchedule
      - name: gpu
        labels:
          example.org/accelerator: l4
        taints:
          - key: example.org/accelerator
            effect: NoSchedule

    hosts:
      # Both in one layer-2 network: the endpoint moves between them.
      - name: lb1
        address: 10.20.0.11
        role: load-balancer
        zone: rack-a
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+lb1+xxxxx
      - name: lb2
        address: 10.20.0.12
        role: load-balancer
        zone: rack-b
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+lb2+xxxxx
      # Five survive the loss of two. The zone becomes the node's label topology.kubernetes.io/zone.
      - name: cp1
        address: 10.20.0.21
        role: control-plane
        zone: rack-a
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp1+xxxxx
      - name: cp2
        address: 10.20.0.22
        role: control-plane
        zone: rack-b
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp2+xxxxx
      - name: cp3
        address: 10.20.0.23
        role: control-plane
        zone: rack-c
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp3+xxxxx
      - name: cp4
        address: 10.20.0.24
        role: control-plane
        zone: rack-a
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp4+xxxxx
      - name: cp5
        address: 10.20.0.25
        role: control-plane
        zone: rack-b
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp5+xxxxx
      # The ingress proxy runs here, not on the control planes: see endpoint.ingressHosts.
      - name: in1
        address: 10.20.0.31
        role: worker
        zone: rack-a
        pool: ingress
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+in1+xxxxx
      - name: in2
        address: 10.20.0.32
        role: worker
        zone: rack-b
        pool: ingress
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+in2+xxxxx
      - name: in3
        address: 10.20.0.33
        role: worker
        zone: rack-c
        pool: ingress
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+in3+xxxxx
      # No pool: `default`.
      - name: w1
        address: 10.20.1.11
        role: worker
        zone: rack-a
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w1+xxxxxx
      - name: w2
        address: 10.20.1.12
        role: worker
        zone: rack-b
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w2+xxxxxx
      - name: w3
        address: 10.20.1.13
        role: worker
        zone: rack-c
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w3+xxxxxx
      - name: w4
        address: 10.20.1.14
        role: worker
        zone: rack-a
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w4+xxxxxx
      - name: gpu1
        address: 10.20.2.11
        role: worker
        zone: rack-a
        pool: gpu
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+gpu1+xxxx
      - name: gpu2
        address: 10.20.2.12
        role: worker
        zone: rack-b
        pool: gpu
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+gpu2+xxxx

    endpoint:
      address: 10.20.0.10
      # What people dial; its record in DNS is yours. Hosts dial the address.
      name: k8s.plant-7.example.org
      port: 6443
      virtualRouterId: 77
      # The address moves after about three to four of these.
      advertInterval: 500ms
      # More names under which clients dial the API, for its certificates.
      certificateNames:
        - k8s.example.org
      # An API server that hangs is out after fall x (interval + timeout). apiServer.shutdownDelay must be longer.
      apiCheck:
        interval: 1s
        timeout: 1s
        fall: 2
        rise: 2
      # What the load balancers pass on beside the API. You install the proxies that listen there yourself, one behind each port
      # before the first `quorate reboot`; a stack like Pulumi.workloads.yaml has `ingress: { controller: none }` then.
      ingress:
        - name: ingress-http
          port: 80
          targetPort: 8080
          # Requests are read, and one that finds its proxy gone is sent to another (GET, HEAD and OPTIONS).
          protocol: http
          # For how long a request may go without an answer.
          responseTimeout: 60s
          # Answers 200 while the proxy can serve. Choose a path that goes through a route of yours, not the proxy's own
          # health page: many proxies are healthy before they have loaded their routes.
          checkPath: /up
        - name: ingress-https
          port: 443
          targetPort: 8443
          # Bytes pass untouched: TLS ends at the proxy.
          protocol: tcp
        - name: mqtt
          port: 8883
      ingressHosts: [in1, in2, in3]

    network:
      hosts: 10.20.0.0/22
      pods: 172.20.0.0/14
      services: 172.28.0.0/16
      domain: cluster.local
      # Pod packets travel between hosts in UDP: for networks with a router between hosts, or with switches that drop
      # packets from addresses they do not know. Within one plain layer-2 network host-gw is faster.
      mode: vxlan

    snapshots:
      # Hourly etcd snapshots. Create a key with `age-keygen -o ~/snapshots.key`, keep it safe, and write its public key here.
      recipients: [age1example0replace0xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx]
      # Add a store as in docs/guide/snapshots.md, or the snapshots are lost with the control planes. Until then,
      # `quorate status` reports a problem.
      stores: []

    artifacts:
      # The same files as the projects' own sites, at https://mirror.plant-7.example.org/dl.k8s.io/... and so on.
      source: mirror
      url: https://mirror.plant-7.example.org
      # registry.k8s.io/pause becomes registry.plant-7.example.org/pause.
      imageRegistry: registry.plant-7.example.org

      # Without any network: the same folder on every host (bin/, cni/, images/, SHA256SUMS), pinned by one number.
      # source: bundle
      # directory: /opt/quorate/bundle
      # sha256sums: the output of `sha256sum SHA256SUMS`, 64 digits

    etcd:
      # Bytes; writes are refused when the database reaches it.
      quotaBackendBytes: 8589934592

    apiServer:
      shutdownDelay: 10s
      terminationGracePeriod: 75s
      auditLogMaxAgeDays: 30
      auditLogMaxSizeMegabytes: 100
      auditLogMaxFiles: 10

    kubelet:
      # Kept back on every node, for the system and for Kubernetes.
      systemReserved:
        cpu: 250m
        memory: 512Mi
      kubeReserved:
        cpu: 250m
        memory: 512Mi

    # How long nodes, schedulers and controller-managers may be silent. `fast` misses them sooner, for more writes to etcd.
    failureDetection:
      preset: default
