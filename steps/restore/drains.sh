# Inputs: api()

# The record of `quorate drain` describes the hosts as they are now, so it survives a restore. Needs `api`.
get_drains() { api -n kube-system get configmap/quorate-drained --ignore-not-found "$@"; }

# drained_nodes: the line `drained NODE RUN` for each drained node that a run has cordoned.
drained_nodes() {
    local record cordons node by
    record=$(get_drains -o 'jsonpath={.data.hosts}') || return
    [ -n "$record" ] || return 0
    cordons=$(api get nodes --field-selector spec.unschedulable=true \
        -o 'jsonpath={range .items[*]}{.metadata.name} {.metadata.annotations.quorate\.dev/cordoned-by-run}{"\n"}{end}') || return
    while read -r node by; do
        if [[ $by =~ ^[[:alnum:]-]+$ && $record == *"\"$node\":{"* ]]; then echo "drained $node $by"; fi
    done <<<"$cordons"
}
