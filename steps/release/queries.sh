# Inputs: address
# Includes: ../manifests/serving.sh
# Requires: running.sh

# query COMPONENT: the health checks of running.sh. Needs serving.sh.
etcd_pki=/etc/kubernetes/pki/etcd
query() {
    case $1 in
        containerd) unit_version containerd ;;
        kubelet) fetch --output /dev/null http://127.0.0.1:10248/healthz && unit_version kubelet ;;
        etcd)
            fetch --output /dev/null http://127.0.0.1:2381/readyz &&
                fetch --cacert $etcd_pki/ca.crt --cert $etcd_pki/healthcheck-client.crt --key $etcd_pki/healthcheck-client.key \
                    https://127.0.0.1:2379/version
            ;;
        kube-apiserver)
            is_serving kube-apiserver &&
                timeout 10 kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$address:6443" get --raw /version | grep gitVersion
            ;;
        kube-controller-manager | kube-scheduler) is_serving "$1" ;;
    esac
}
