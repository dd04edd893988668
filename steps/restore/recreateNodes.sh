# Inputs: nodes_file seconds api()
# Includes: nodes.sh
# Requires: ../retry.sh

# Recreates the Nodes that the snapshot lacks, or has with another pod subnet, as keepNodes.sh saved them. A kubelet that registered its own
# Node would get the next free subnet, while the host's bridge and the routes of other hosts have the previous one. Prints `recreated` and the
# name of each Node that is another object than before the restore, also in a rerun. Needs clients.sh, nodes.sh, retry.sh.
declare -A saved_uid saved_cordon saved_subnet uid subnet holder
saved=$(cat "$nodes_file" 2>/dev/null)
while read -r _ id name cordon cidr; do
    saved_uid[$name]=$id saved_cordon[$name]=$cordon saved_subnet[$name]=$cidr
done < <(grep -E '^node ([^ ]+ ){3}[^ ]' <<<"$saved")
[ -n "${saved_uid[*]}" ] || exit 0

# Sets `uid` and `subnet` by node, and `holder` by subnet.
list_nodes() {
    local now
    now=$(describe_nodes) || return
    uid=() subnet=() holder=()
    while read -r _ id name _ cidr; do
        uid[$name]=$id subnet[$name]=$cidr
        [ -z "$cidr" ] || holder[$cidr]=$name
    done < <(grep '^node ' <<<"$now")
}

# With its taints and cordon from the start, because its running kubelet reports Ready within seconds. A cloud controller
# manager sets the provider ID only while a Node has the taint `uninitialized`.
manifest() {
    local labels taints provider subnets unschedulable=false
    labels=$(sed -nE "s/^label ${1//./\\.} ([^=]*)=(.*)/\"\1\":\"\2\"/p" <<<"$saved" | paste -sd,)
    provider=$(sed -n "s/^provider ${1//./\\.} //p" <<<"$saved")
    subnets=$(sed -n "s/^subnet ${1//./\\.} //p" <<<"$saved" | paste -sd,)
    taints=$({ settings_of <<<"$saved"; grep -F " node.cloudprovider.kubernetes.io/uninitialized=" <<<"$saved"; } |
        sed -nE "s/^taint ${1//./\\.} ([^=]*)=(.*):(.*)/{\"key\":\"\1\",\"value\":\"\2\",\"effect\":\"\3\"}/p" | paste -sd,)
    [ "${saved_cordon[$1]}" != cordon ] || unschedulable=true
    printf '{"apiVersion":"v1","kind":"Node","metadata":{"name":"%s","labels":{%s}},' "$1" "$labels"
    printf '"spec":{"podCIDR":"%s","podCIDRs":[%s],"providerID":%s,"taints":[%s],"unschedulable":%s}}\n' "${saved_subnet[$1]}" "$subnets" "${provider:-null}" "$taints" "$unschedulable"
}

# A Node's subnet is immutable. All wrong Nodes go first, because one may hold the subnet of another. A subnet that stays taken is given up.
recreate() {
    local node other
    list_nodes || return
    for node in "${!saved_uid[@]}"; do
        other=${holder[${saved_subnet[$node]}]}
        [[ -n ${uid[$node]} && ${subnet[$node]} != "${saved_subnet[$node]}" ]] || continue
        [[ -z $other || -n ${saved_uid[$other]} ]] || continue
        api delete node "$node" --ignore-not-found --timeout 30s >/dev/null || return
    done
    list_nodes || return
    for node in "${!saved_uid[@]}"; do
        [[ -z ${uid[$node]} && -z ${holder[${saved_subnet[$node]}]} ]] || continue
        manifest "$node" | api create --validate=false -f - >/dev/null || return
    done
}
retry "$seconds" 2 recreate || exit 1
for node in "${!saved_uid[@]}"; do [ "${uid[$node]}" = "${saved_uid[$node]}" ] || echo "recreated $node"; done
