# Inputs: flannel_annotation

# has_pod_subnet: whether flannel and the bridge match this host's Node, which loses flannel's annotations and may get another podCIDR
# when it is deleted and registers again. On failure it sets `node`, `subnet` and `why`; it returns 2 if the Node cannot be read.
has_pod_subnet() {
    local object network bridge
    node=$(sed -n 's/^host=//p' /var/lib/quorate/owner)
    # A missing Node is reported with the list of nodes.
    object=$(kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout=20s get --raw "/api/v1/nodes/$node" 2>&1) ||
        [[ $object == *'(NotFound)'* ]] || { why=$object; return 2; }
    [[ $object =~ \"podCIDR\":\"([0-9.]+/[0-9]+)\" ]] || return 0
    subnet=${BASH_REMATCH[1]}
    network=${subnet%/*}
    bridge=$(timeout 10 ip -o -4 addr show dev cni0 2>/dev/null | awk '{ print $4 }')
    if [[ -n $bridge && ${bridge%/*} != "${network%.*}.$((${network##*.} + 1))" ]]; then
        why="has the podCIDR $subnet, but its bridge cni0 has $bridge; a repair restarts its pods"
    elif [[ $object != *"\"$flannel_annotation\":"* ]]; then
        why="lacks flannel's annotations, so other nodes have no route to its pods"
    else
        return 0
    fi
    return 1
}
