# Inputs: api_server etcd_flags
# Includes: ../ownServers.sh ../etcd/findTool.sh

# clients.sh for another installer's control plane. Needs findTool.sh.
api() { timeout 60 kubectl --kubeconfig /etc/kubernetes/admin.conf --server "$api_server" --tls-server-name kubernetes --request-timeout 30s "$@"; }
store() { find_etcd_tool etcdctl && timeout 60 etcdctl "${etcd_flags[@]}" --dial-timeout 20s --command-timeout 50s "$@"; }
