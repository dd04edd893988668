# yaml-language-server: $schema=node_modules/quorate/docs/reference/stack.schema.json
# (In a checkout of quorate, remove "node_modules/quorate/" from the line above.)
# Three machines that are a whole cluster: each is control plane, load balancer and worker at once.
#
# Copy this file to Pulumi.<stack>.yaml beside Pulumi.yaml, write your own addresses and host keys into it, then run
# `pulumi stack init <stack>`, which adds the lines that encrypt secrets. docs/concepts/topologies.md says what three machines
# survive, and what they cost; docs/reference/configuration.md explains every key.
config:
  quorate:cluster:
    name: shop

    versions:
      kubernetes: v1.36.5
      etcd: v3.6.13
      containerd: v2.3.9
      runc: v1.5.2

    hosts:
      # The host's public key, without the address in front: ssh-keyscan -t ed25519 192.0.2.21
      - name: cp1
        address: 192.0.2.21
        role: control-plane
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp1+xxxxx
      - name: cp2
        address: 192.0.2.22
        role: control-plane
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp2+xxxxx
      - name: cp3
        address: 192.0.2.23
        role: control-plane
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+cp3+xxxxx
      # Workers may be added here at any time.

    # Without workers your pods run here, too.
    schedulePodsOnControlPlanes: true

    endpoint:
      # HAProxy and keepalived run on the control planes. Choose once.
      placement: control-planes
      # A free address in the hosts' network that no host owns; keepalived keeps it on one of them.
      address: 192.0.2.20
      # 6443 is taken: each machine's own API server listens there.
      port: 8443
      # Must be unique among everything that speaks VRRP in this network.
      virtualRouterId: 51
      # HAProxy has port 80, so the ingress proxy listens on another one: write `port: 8080` under `ingress` in a stack like
      # Pulumi.workloads.yaml.
      ingress:
        - { name: ingress-http, port: 80, targetPort: 8080, protocol: http, checkPath: /kube-system/healthz }

    network:
      # The network that all hosts and the endpoint are in.
      hosts: 192.0.2.0/24

    snapshots:
      # Hourly etcd snapshots. Create a key with `age-keygen -o ~/snapshots.key`, keep it safe, and write its public key here.
      recipients: [age1example0replace0xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx]
      # Add a store as in docs/guide/snapshots.md, or the snapshots are lost with the control planes. Until then,
      # `quorate status` reports a problem.
      stores: []

    artifacts:
      # Every node downloads from the projects' own sites, and every file is checked by sha256.
      source: release

  # The SSH agent signs. Without an agent, store a key, encrypted:
  #   pulumi config set --stack prod --secret quorate:sshPrivateKey < ~/.ssh/id_ed25519
