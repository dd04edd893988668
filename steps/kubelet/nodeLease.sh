# Inputs: api_servers node

# Renews a control plane's node Lease in place of its kubelet. Without renewals the node becomes NotReady, and its pods leave their Services.

# on_lease VERB OPTION...: admin.conf usually names the cluster's endpoint, but Kubespray's names the host's own API server.
on_lease() {
    local server
    for server in "" "${api_servers[@]}"; do
        timeout 4 kubectl --kubeconfig /etc/kubernetes/admin.conf ${server:+"--server=$server" --tls-server-name=kubernetes} -n kube-node-lease "$1" lease "$node" "${@:2}" 2>/dev/null && return
    done
    return 1
}
# Whole seconds distinguish these renewals from kubelet's.
renew_node_lease() { on_lease patch --type merge -p "{\"spec\":{\"renewTime\":\"$(date -u +%Y-%m-%dT%H:%M:%S.000000Z)\"}}" >/dev/null; }
