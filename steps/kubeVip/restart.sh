# Inputs: address kubelet_return
# Includes: stopped.sh

# Undoes stop.sh: kubelet restarts kube-vip. Needs stopped.sh.
[ -z "$address" ] || temporary_address del
timeout 30 systemctl start kubelet || exit 1
timeout 10 systemctl stop "$kubelet_return.timer" 2>/dev/null || true
