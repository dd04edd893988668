# Ends the API server as its kubelet would end it, with SIGTERM and the whole shutdown delay (TRAPS 66), but changes nothing on disk
# for it: while kubelet is stopped nobody starts the static pod again, and every boot starts both. Kubelet comes back by itself,
# should nobody reboot the host. Follows stopKubelet.sh; needs endServers.sh and readyz.sh.

# Balancers send nothing to these pods any more. Such a pod serves on for a while when it is told to end, so it is told now:
# otherwise the reboot waits for it.
for pod in "${ingress_pods[@]}"; do
    uid=${pod%:*}
    for pid in $(find /sys/fs/cgroup -name cgroup.procs \( -path "*pod$uid*" -o -path "*pod${uid//-/_}*" \) -exec cat {} +); do
        [ "$(cat /proc/$pid/comm)" = pause ] && continue
        [ "$(awk '/^NSpid:/ { print $NF }' "/proc/$pid/status")" = 1 ] || continue
        kill -TERM "$pid"
        # SIGKILL follows after the grace period, as with kubelet. If the host is not rebooted, a container that keeps running
        # would otherwise stay unready.
        systemd-run --quiet --collect --unit="$kill_unit-$pid" --on-active="${pod#*:}" --timer-property=AccuracySec=1s \
            sh -c "! grep -qs 'pod${uid//-/.}' /proc/$pid/cgroup || kill -KILL $pid"
    done
done

# Without etcd it answers nobody, and waits for etcd in vain before it ends.
[[ $(readyz 5 2>/dev/null) != *"[-]etcd"* ]] || seconds=$orphan_seconds

# The first two while they can still give up their leases.
own_servers 'kube-scheduler|kube-controller-manager' | xargs -r kill -TERM
end_servers kube-apiserver "$seconds"
