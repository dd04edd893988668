# Inputs: out_of_service
# Requires: inSystem.sh

# Rollouts of DaemonSets in kube-system while nodes are down. Needs inSystem.sh.
#
# The controller counts such a node against maxUnavailable for as long as it is down: its pod stays Terminating, or never starts. So
# the rollout stalls on all other nodes (rollingUpdate in pkg/controller/daemon/update.go). Replacing their pods from here needs no
# change to the DaemonSet that an interruption could leave behind.

# unready_nodes SELECTOR: prints the selected nodes that are not Ready.
unready_nodes() {
    local nodes
    nodes=$(in_system get nodes --selector="$1" --no-headers -o 'custom-columns=NAME:.metadata.name,READY:.status.conditions[?(@.type=="Ready")].status') || return
    awk 'NF && $2 != "True" { print $1 }' <<<"$nodes"
}

# advance_rollout DAEMONSET UNREADY_NODES: prints what the rollout lacks on the nodes that are neither among these nor in
# $out_of_service; nothing when it is complete. If all their pods are ready, it deletes one that is outdated.
advance_rollout() {
    local found generation observed desired template strategy hash
    local owner=':.metadata.ownerReferences[0].name' revision=':.metadata.labels.controller-revision-hash'
    local pod node pod_hash pod_template ready deleted started is_current outdated=() waiting=() updated=0 failed=
    local -A covered=()
    found=$(in_system get "daemonset/$1" --no-headers -o 'custom-columns=:.metadata.generation,:.status.observedGeneration,:.status.desiredNumberScheduled,:.metadata.annotations.deprecated\.daemonset\.template\.generation,:.spec.updateStrategy.type') || return
    read -r generation observed desired template strategy <<<"$found"
    [ "$generation" = "$observed" ] || { echo "$1: the controller has not seen the change yet"; return; }
    found=$(in_system get controllerrevisions --no-headers -o "custom-columns=$owner,:.revision,$revision") || return
    hash=$(awk -v name="$1" '$1 == name && $2 > newest { newest = $2; hash = $3 } END { print hash }' <<<"$found")
    found=$(in_system get pods -l pod-template-generation --no-headers -o "custom-columns=$owner,:.metadata.name,:.spec.nodeName,$revision,:.metadata.labels.pod-template-generation,:.status.conditions[?(@.type==\"Ready\")].status,:.metadata.deletionTimestamp,:.status.startTime") || return

    while read -r _ pod node pod_hash pod_template ready deleted started; do
        covered[$node]=1 is_current=false
        [[ $pod_hash != "$hash" && $pod_template != "$template" ]] || is_current=true
        if [[ " ${out_of_service[*]} " == *" $node "* ]]; then
            continue
        elif [[ " ${2//$'\n'/ } " == *" $node "* ]]; then
            # The new pod may be why the node is down.
            [[ $is_current == false || $started == "<none>" ]] || failed=$node
        elif [[ $ready != True || $deleted != "<none>" ]]; then
            waiting+=("$node")
        elif $is_current; then
            updated=$((updated + 1))
        else
            outdated+=("$pod")
        fi
    done < <(awk -v name="$1" '$1 == name' <<<"$found")

    if ((${#waiting[@]} > 0 || ${#covered[@]} < desired)); then
        echo "$1: $updated pods are updated; waiting for a ready pod on ${waiting[*]:-every node}"
    elif ((${#outdated[@]} > 0)); then
        echo "$1: $updated pods are updated, ${#outdated[@]} are not${failed:+; $failed became NotReady after its update: repair it, or declare it out of service}"
        [[ -n $failed || $strategy != RollingUpdate ]] || in_system delete pod "${outdated[0]}" --ignore-not-found --wait=false >/dev/null
    fi
}
