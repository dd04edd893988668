# Sets $socket to that of the node's container runtime.
socket=$(sed -nE 's/^[^#]*(containerRuntimeEndpoint"?: *|--container-runtime-endpoint[= ])["'\'']?(unix:\/\/)?(\/[^"'\'' ]+).*/\3/p' \
    /var/lib/kubelet/{config.yaml,kubeadm-flags.env} /etc/{default,sysconfig}/kubelet 2>/dev/null | tail -n 1) || :
socket=${socket:-/run/containerd/containerd.sock}
