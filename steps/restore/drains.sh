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

# current_users: one line with the UID of kube-system, which identifies the cluster, and NAME=UID of each account of `quorate users`.
current_users() {
    local cluster users
    cluster=$(api get namespace kube-system -o 'jsonpath={.metadata.uid}') &&
        users=$(api -n quorate-users get serviceaccounts -l quorate.dev/users=true -o 'jsonpath={range .items[*]}{.metadata.name}={.metadata.uid} {end}') &&
        printf '%s %s' "$cluster" "$users"
}
