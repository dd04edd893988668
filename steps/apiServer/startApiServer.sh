# Starts kubelet, which starts the static pods again, and waits for the API server. Needs retry.sh and readyz.sh.
timeout 120 systemctl stop "$stop_unit.service" 2>/dev/null
timeout 120 systemctl stop "$kubelet_return.timer" 2>/dev/null
# Ingress containers that have outlasted SIGTERM are killed now, while they are still out of rotation.
timeout 30 systemctl start --all "$kill_unit-*.service" 2>/dev/null
timeout 120 systemctl start kubelet || exit 1

is_ready() {
    code=$(readyz 1 2>/dev/null)
    code=${code##*$'\n'}
    [[ " $ready_statuses " == *" $code "* ]]
}
retry "$seconds" 0.5 is_ready && exit
echo "kube-apiserver is not ready $seconds s after kubelet was started; /readyz says $code" >&2
exit 1
