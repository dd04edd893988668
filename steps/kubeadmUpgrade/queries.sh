# Inputs: address api_port etcd_ca etcd_cert etcd_key etcd_url
# Includes: serving.sh
# Requires: ../release/running.sh

# query COMPONENT: the health checks of release/running.sh. Needs serving.sh.
own_api() { timeout 10 kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$address:$api_port" --tls-server-name kubernetes get --raw "$1"; }

kubelet_field() { sed -n "s/^$1: *[\"']\?\([^\"' ]*\).*/\1/p" /var/lib/kubelet/config.yaml; }

query() {
    local port tls=(--cacert "$etcd_ca" --cert "$etcd_cert" --key "$etcd_key")
    case $1 in
        kubelet)
            port=$(kubelet_field healthzPort)
            is_healthy http "$(kubelet_field healthzBindAddress)" "${port:-10248}" && unit_version kubelet
            ;;
        etcd) fetch "${tls[@]}" --output /dev/null "$etcd_url/health" && fetch "${tls[@]}" "$etcd_url/version" ;;
        kube-apiserver) own_api /readyz >/dev/null && own_api /version | grep gitVersion ;;
        *) is_serving "$1" ;;
    esac
}
