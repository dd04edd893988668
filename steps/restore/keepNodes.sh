# Saves the state of all nodes for restoreNodes.sh, and what must not go back in time for settle.sh and carryOver.ts. A rerun saves it
# again, because the cluster may have kept running. Needs clients.sh, drains.sh, nodes.sh.
[ ! -e "$data/before-$run" ] || exit 0
# These records describe the hosts and the timers as they are now. The snapshot's would end a pause, or forget a fault.
own_records() {
    local name record
    for name in drained unattended faults power aborted; do
        record=$(api -n kube-system get "configmap/quorate-$name" --ignore-not-found -o yaml) || return
        echo "${name/drained/drains} $(printf '%s' "$record" | sed -E '/^  (resourceVersion|uid):/d' | base64 -w0)"
    done
}
# The UID of kube-system, which identifies the cluster, and NAME=UID of each account of `quorate users`.
current_users() {
    api get namespace kube-system -o 'jsonpath=users {.metadata.uid}' &&
        api -n quorate-users get serviceaccounts -o 'jsonpath={range .items[*]} {.metadata.name}={.metadata.uid}{end}' && echo
}
current_jobs() {
    api get jobs.batch -A -o 'jsonpath={range .items[*]}job {.metadata.uid} {.status.succeeded}/{.status.conditions[?(@.status=="True")].type}{"\n"}{end}' &&
        api get cronjobs.batch -A -o 'jsonpath={range .items[*]}cronjob {.metadata.uid} {.status.lastScheduleTime} {.status.active[*].uid}{"\n"}{end}'
}
{ describe_nodes && drained_nodes && own_records && current_users && current_jobs; } >"$nodes_file.new" &&
    sync -d "$nodes_file.new" && mv -f "$nodes_file.new" "$nodes_file"
