# yaml-language-server: $schema=node_modules/quorate/docs/reference/stack.schema.json
# (In a checkout of quorate, remove "node_modules/quorate/" from the line above.)
# Three control planes, two load balancers and three workers on your own hosts.
#
# Copy this file to Pulumi.<stack>.yaml beside Pulumi.yaml, write your own addresses and host keys into it, then run
# `pulumi stack init <stack>`, which adds the lines that encrypt secrets. docs/reference/configuration.md explains every
# key, and so does an editor with YAML support, by the first line.
config:
  quorate:cluster:
    # Lower-case letters, digits and "-". A cluster keeps its name.
    name: shop

    versions:
      # Only kubernetes is required. `quorate versions --stack STACK --pin` sets the newest patch releases.
      kubernetes: v1.36.5
      etcd: v3.6.13
      containerd: v2.3.9
      runc: v1.5.2

    hosts:
      # The host's public key is pinned: a host that shows another one is not talked to. Read it in a network you trust,
      # and leave out the address in front:
      #   ssh-keyscan -t ed25519 192.0.2.11
      - name: lb1
        address: 192.0.2.11
        role: load-balancer
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+lb1+xxxxx
      - name: lb2
        address: 192.0.2.12
        role: load-balancer
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+lb2+xxxxx
      # Three, five or seven: each also holds an etcd member.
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
      # Workers may be added and removed here at any time.
      - name: w1
        address: 192.0.2.31
        role: worker
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w1+xxxxxx
      - name: w2
        address: 192.0.2.32
        role: worker
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w2+xxxxxx
      - name: w3
        address: 192.0.2.33
        role: worker
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExchange+this+for+the+host+key+of+w3+xxxxxx

    endpoint:
      # A free address in the hosts' network that no host owns; keepalived keeps it on one of the load balancers.
      address: 192.0.2.10
      # Must be unique among everything that speaks VRRP in this network.
      virtualRouterId: 51
      # Port 80 is passed on to the ingress proxy on the control planes: Skipper, by a stack like Pulumi.workloads.yaml. Left
      # out, 80 and 443 are, to a proxy that you install yourself. Write [] for none: `quorate reboot` wants a proxy behind each.
      ingress:
        - { name: ingress-http, port: 80, protocol: http, checkPath: /kube-system/healthz }

    network:
      # The network that all hosts and the endpoint are in.
      hosts: 192.0.2.0/24
      # Must not overlap anything that pods need to reach. Choose once: they cannot be changed on a running cluster.
      pods: 10.244.0.0/16
      services: 10.96.0.0/12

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
