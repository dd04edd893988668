# Inputs: balancer
# Includes: exclusive.sh ../retry.sh kubeletServer.sh

# Reconnects kubelet to the node-local load balancer, once that works. Needs retry.sh and kubeletServer.sh.
fetch() { curl --fail --silent --max-time 3 --output /dev/null "$@"; }
fail() { echo "$1" >&2; exit 1; }
retry 60 0.25 fetch --cacert /etc/kubernetes/pki/ca.crt --connect-to "::$balancer" https://kubernetes/readyz ||
    fail "the API is not ready at $balancer; see: journalctl -u quorate-local-balancer"
set_kubelet_server "https://$balancer" || exit
timeout 120 systemctl restart kubelet || exit
retry 60 0.25 fetch http://127.0.0.1:10248/healthz || fail "kubelet is not healthy; see: journalctl -u kubelet"
