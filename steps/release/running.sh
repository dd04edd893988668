# Inputs: components name query()

# Prints `running COMPONENT VERSION` or `unhealthy COMPONENT WHY` for each of $components, and `restarts NAME COUNT` for units and static pods.
# Needs the function `query`.
fetch() { curl --fail --silent --show-error --max-time 3 "$@"; }
# The file at the binary's path may be newer than the process.
unit_version() {
    local pid
    pid=$(timeout 10 systemctl show --property=MainPID --value "$1")
    [ "${pid:-0}" != 0 ] || { echo "$1.service is not running"; return 1; }
    timeout 10 "/proc/$pid/exe" --version
}

for component in "${components[@]}"; do
    if answer=$(query "$component" 2>&1); then state=running; else state=unhealthy; fi
    echo "$state $component ${answer//$'\n'/ }"
done
for unit in containerd kubelet quorate-etcd; do
    echo "restarts $unit.service $(timeout 10 systemctl show --property=NRestarts --value $unit)"
done
# kubelet names a container's log after its restart count. This works without the API, which may be what is failing.
for log in /var/log/pods/kube-system_{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}-"$name"_*/*/*.log; do
    [ ! -e "$log" ] || echo "restarts ${log%/*} $(basename "$log" .log)"
done
