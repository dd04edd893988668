# keepalived advertises priority 0 as it stops, so a backup takes the VIP within a second. kubelet restarts a pod's container by
# itself. Needs process.sh, and returnTimer.sh before it.
if [ -n "$unit" ]; then
    timeout 10 systemctl stop "$unit"
else
    pid=$(keepalived_process)
    [[ -n $pid && $(supervisor "$pid") == pod ]] || { echo "keepalived does not run in a pod" >&2; exit 1; }
    kill -TERM "$pid"
fi
