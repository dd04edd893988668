# Inputs: baseline pending restart_anyway step
# Requires: steps.sh

# Restarts a service of a running node without leaving the cluster worse than before. The Pulumi graph runs such steps on one host at
# a time, so a step that fails stops the rollout. Needs steps.sh.
# Both outlive an interrupted run, whose restart may have broken the node.
node_was_ready=/run/quorate-$step.was-ready
rollback=/var/lib/quorate/rollback-$step

# holds_within SECONDS COMMAND...: like wait_for, but it returns 1 instead of failing the step. `why` is the command's last output.
holds_within() {
    local deadline=$((SECONDS + $1))
    until why=$("${@:2}" 2>&1); do
        [ $SECONDS -lt $deadline ] || return 1
        sleep 0.5
    done
}

# read_own KIND JSONPATH: kubelet's credentials can read only its own Node and Lease.
read_own() {
    kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout=5s --namespace kube-node-lease \
        get "$1" "$(sed -n 's/^host=//p' /var/lib/quorate/owner)" -o "jsonpath=$2"
}
ready_condition='.status.conditions[?(@.type=="Ready")]'

is_node_ready() {
    local state
    state=$(read_own node "{$ready_condition.status} {$ready_condition.message}") || return
    [[ $state == True* ]] || { echo "its node is not Ready: ${state#* }"; return 1; }
}

is_api_server_ready() { curl --fail --silent --max-time 2 --output /dev/null --cacert /etc/kubernetes/pki/ca.crt "https://$1:6443/readyz"; }

# list_nodes ADDRESS JSONPATH [OPTION...]: a line for each Node, from the API server at that address.
list_nodes() {
    kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s --server "https://$1:6443" \
        get nodes -o "jsonpath={range .items[*]}$2{\"\\n\"}{end}" "${@:3}"
}

# has_other_api_server ADDRESS: also true for the only control plane of a cluster.
has_other_api_server() {
    local addresses other others=()
    addresses=$(list_nodes "$1" '{.status.addresses[?(@.type=="InternalIP")].address}' --selector node-role.kubernetes.io/control-plane) || return
    for other in $addresses; do
        [ "$other" != "$1" ] || continue
        ! is_api_server_ready "$other" || return 0
        others+=("$other")
    done
    [ ${#others[@]} = 0 ] || { echo "this is the only API server that is ready; bring back one of ${others[*]} first"; return 1; }
}

# is_stable ADDRESS SINCE: no other node has failed since that time. Nodes that are new, cordoned or out of service do not count.
is_stable() {
    local nodes node created status transition cordoned taints own
    own=$(sed -n 's/^host=//p' /var/lib/quorate/owner)
    nodes=$(list_nodes "$1" "{.metadata.name}|{.metadata.creationTimestamp}|{$ready_condition.status}|{$ready_condition.lastTransitionTime}|{.spec.unschedulable}|{.spec.taints[*].key}") || return
    while IFS='|' read -r node created status transition cordoned taints; do
        [[ $node != "$own" && $status != True && $cordoned != true && $taints != *out-of-service* ]] || continue
        [[ $transition > $2 && $created < $2 ]] || continue
        echo "$node has been NotReady since $transition, possibly because of this change; check it with quorate doctor. A failure that is 2 minutes old no longer counts"
        return 1
    done <<<"$nodes"
}

# `quorate reconcile` checks the other nodes itself, unless it is repairing the API, without which they are all failing.
are_others_healthy() { has_other_api_server "$1" && { ! keeps_edits || is_stable "$1" "$2"; }; }

# refuse_restart UNIT REASON: restores the files of keep_previous, which the next start of the unit would load unchecked.
refuse_restart() {
    restore_previous
    # An interrupted run may have restarted it with the new files.
    is_pending "$1 restart" || forget_changes
    refuse "$1 was not restarted: $2"
}

# gate_restart UNIT: notes whether this node is Ready, for await_node. On a control plane whose API server is ready, it refuses if
# that is the last one, or if the cluster is degrading. A worker has no credentials to see other nodes.
gate_restart() {
    local address since
    [ -e /etc/kubernetes/kubelet.conf ] || return 0
    address=$(sed -n 's/.*advertise-address\.endpoint: \(.*\):.*/\1/p' /etc/kubernetes/manifests/kube-apiserver.yaml 2>/dev/null) || true
    if [ -n "$address" ] && ! is_overridden && is_api_server_ready "$address"; then
        since=$(date -u -d "@$((EPOCHSECONDS - 120))" +%FT%TZ)
        holds_within 30 are_others_healthy "$address" "$since" ||
            refuse_restart "$1" "$why. To restart it anyway, run \`touch $restart_anyway\` on this host, then pulumi up again"
    fi
    if is_node_ready; then : >"$node_was_ready"; fi
}

# is_node_back RENEWAL TIME: the Ready condition counts only once kubelet has reached the API again, and from that value of SECONDS.
is_node_back() {
    local renewal
    renewal=$(read_own lease '{.spec.renewTime}') || return
    [ "$renewal" != "$1" ] || { echo "kubelet has not renewed its Lease"; return 1; }
    is_node_ready && [ $SECONDS -ge "$2" ]
}

# await_node [SECONDS]: after a restart, a node that was Ready at gate_restart is Ready again, no sooner than after that time. It
# returns 1 and sets `why` otherwise.
await_node() {
    local renewal
    [ -e "$node_was_ready" ] || return 0
    renewal=$(read_own lease '{.spec.renewTime}') || true
    holds_within 120 is_node_back "$renewal" $((SECONDS + ${1:-0})) || return 1
    rm -f "$node_was_ready"
}

# await_rollback: otherwise a prompt rerun would find the node NotReady, and accept the same change.
await_rollback() { await_node || rm -f "$node_was_ready"; }

# was_running UNIT: now, or before an interrupted run of this step.
was_running() { [ -e "$rollback/paths" ] || limited 60 systemctl is-active --quiet "$1"; }

# keep_previous UNIT PATH...: before the step changes these files of a running unit, saves them and their baseline for a rollback.
keep_previous() {
    local path file
    was_running "$1" || return 0
    for path in "${@:2}"; do
        # The copy of a failed run is current only while that run's change is pending.
        ! { grep -qsxF -e "$path" "$rollback/paths" && is_pending "$path"; } || continue
        for file in "$path" "$baseline/files$path"; do
            (umask 077; mkdir -p "$rollback${file%/*}")
            rm -f "$rollback$file"
            [ ! -e "$file" ] || { cp -p "$file" "$rollback$file"; sync -d "$rollback$file"; }
        done
        grep -qsxF -e "$path" "$rollback/paths" || printf '%s\n' "$path" >>"$rollback/paths"
    done
    sync -d "$rollback/paths"
}

restore_previous() {
    local path file
    [ -e "$rollback/paths" ] || return 0
    while read -r path; do
        for file in "$path" "$baseline/files$path"; do
            [ -e "$rollback$file" ] || { rm -f "$file"; continue; }
            cp -p "$rollback$file" "$(staged_beside "$file")"
            sync -d "$(staged_beside "$file")"
            mv -f "$(staged_beside "$file")" "$file"
        done
    done <"$rollback/paths"
    limited 60 systemctl daemon-reload
}

# forget_changes: of the restored files, so that a run with the previous configuration restarts nothing.
forget_changes() {
    [[ -e $rollback/paths && -e $pending ]] || return 0
    { grep -vxF -f "$rollback/paths" "$pending" || true; } | sed '/\.service restart$/d' >"$rollback/pending"
    mv -f "$rollback/pending" "$pending"
    drop_previous
}

# drop_previous: the service runs with the files that are in place.
drop_previous() {
    rm -f "$rollback/paths"
    rm -rf "$rollback"
}

# restart_with UNIT CHECK: CHECK prints why the unit does not work.
restart_with() {
    # The start limit would refuse a unit that has just crashed repeatedly.
    timeout 60 systemctl reset-failed "$1" || true
    if bounded 180 systemctl restart "$1"; then holds_within 60 "$2" && return; else why="it did not start"; fi
    why+=$(timeout 20 journalctl --unit "$1" --since=-3min --no-pager --output cat 2>/dev/null |
        grep -E '^([EF][0-9]|containerd: |\[ALERT)' | tail -n 1 | without_secrets | cut -c1-600 | sed 's/^/; its last error: /') || true
    return 1
}

# Filters a quote from a journal. kubelet logs the whole spec of a container that it cannot start.
without_secrets() {
    sed -E -e 's/&Container\{.*/[redacted]/' -e 's|://[^/ ]+@|://[redacted]@|g' \
        -e 's/(Bearer |(password|secret|token|signature|credential)=)[^ &]+/\1[redacted]/gI'
}

# restart_safely UNIT CHECK [SECONDS]: restarts it behind the gate, and rolls back to the files of keep_previous if CHECK or
# await_node fails. A unit that is down is started without the gate.
restart_safely() {
    local failure outcome=""
    if limited 60 systemctl is-active --quiet "$1"; then gate_restart "$1"; fi
    changed "$1 restart"
    if restart_with "$1" "$2" && await_node "${3:-0}"; then return; fi
    failure=$why
    if [ -e "$rollback/paths" ]; then
        restore_previous
        outcome=", so it was rolled back"
        restart_with "$1" "$2" || outcome=", nor after a rollback"
        forget_changes
    fi
    await_rollback
    refuse "$1 did not work with the new configuration$outcome; correct the configuration and run pulumi up again. Cause: $failure"
}
