# Inputs: etcd_unit kubelet_return restarts
# Requires: ../endServers.sh

# Restarts the etcd member and kubelet, if $restarts names them; kubelet then starts the static pods. Needs endServers.sh.
if [[ " ${restarts[*]} " == *" etcd "* ]]; then
    if [ -e "/etc/systemd/system/$etcd_unit.service" ]; then
        timeout 60 systemctl daemon-reload || exit 1
        timeout 120 systemctl stop "$etcd_unit" && timeout 60 systemctl start --no-block "$etcd_unit" || exit 1
    else
        # A worker's kubelet still runs.
        [[ " ${restarts[*]} " != *" kubelet "* ]] || timeout 120 systemctl stop kubelet || exit 1
        # kubelet would replace it only after the API server has started on it.
        end_servers etcd 60 || exit 1
    fi
fi
[[ " ${restarts[*]} " == *" kubelet "* ]] || exit 0
timeout 120 systemctl stop "$kubelet_return.timer" 2>/dev/null || :
timeout 120 systemctl restart kubelet
