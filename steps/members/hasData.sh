# Inputs: data

# has_data: whether $data holds this cluster's data, on another installer's host. A member that has lost its data may have made new data:
# kubeadm's first member starts an empty cluster, even with the same cluster ID and member ID. Nothing recreates kubeadm's ConfigMap in
# it, and it stays small.
has_data() {
    local size
    size=$(stat -c %s "$data/member/snap/db" 2>/dev/null) || return
    ((size > 256 << 20)) && return
    grep -qaF /configmaps/kube-system/kubeadm-config "$data/member/snap/db"
}
