# Saves the state of all nodes for restoreNodes.sh. A rerun saves nothing new, because the API may serve the restored cluster by then. Needs
# clients.sh, drains.sh, nodes.sh.
[ ! -s "$nodes_file" ] && [ ! -e "$data/before-$run" ] || exit 0
# These records describe the hosts and the timers as they are now. The snapshot's would end a pause, or forget a fault.
own_records() {
    local name record
    for name in drained unattended faults power; do
        record=$(api -n kube-system get "configmap/quorate-$name" --ignore-not-found -o yaml) || return
        echo "${name/drained/drains} $(printf '%s' "$record" | sed -E '/^  (resourceVersion|uid):/d' | base64 -w0)"
    done
    record=$(current_users) && echo "users $record"
}
{ describe_nodes && drained_nodes && own_records; } >"$nodes_file.new" && mv -f "$nodes_file.new" "$nodes_file"
