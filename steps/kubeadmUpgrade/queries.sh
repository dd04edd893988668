# The health checks of running.sh and leadership.sh, for components whose addresses and ports others have chosen. Follows serving.sh,
# whose is_serving it replaces. Needs apiFlag.sh.
own_api() { timeout 10 kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$address:$api_port" get --raw "$1"; }

# is_healthy SCHEME ADDRESS PORT: port 0 turns the endpoint off.
is_healthy() {
    local host=$2
    case $host in
        "" | 0.0.0.0 | ::) host=127.0.0.1 ;;
        *:*) host="[$host]" ;;
    esac
    [ "$3" = 0 ] || curl --fail --silent --show-error --max-time 3 --insecure --noproxy '*' --output /dev/null "$1://$host:$3/healthz"
}

is_serving() {
    local port default=10257
    [ "$1" != kube-scheduler ] || default=10259
    port=$(api_flag secure-port "$1")
    is_healthy https "$(api_flag bind-address "$1")" "${port:-$default}"
}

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
