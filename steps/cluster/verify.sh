# The end of `up`: what was promised is there. Needs steps.sh, dnsAnswers.sh and rollout.sh.
export KUBECONFIG=/etc/kubernetes/admin.conf
etcd_pki=/etc/kubernetes/pki/etcd
export ETCDCTL_CACERT=$etcd_pki/ca.crt ETCDCTL_CERT=$etcd_pki/healthcheck-client.crt ETCDCTL_KEY=$etcd_pki/healthcheck-client.key

# A host that is about to leave is still a member now; one that should be there and is not, or not yet, is a failure.
voters_in_sync() {
    local members voters name
    members=$(etcdctl --endpoints "$etcd_endpoints" --command-timeout 5s member list) || { echo "$members"; return 1; }
    voters=$(awk -F', ' '$2 == "started" && $6 == "false" { print $3 }' <<<"$members")
    for name in "${etcd_members[@]}"; do
        grep -qxF "$name" <<<"$voters" || { echo "$name is not a voting member: $members"; return 1; }
    done
    etcdctl --endpoints "$etcd_endpoints" --command-timeout 5s endpoint health
}

# Every API server is up behind every balancer, by the balancer's own word.
balanced() {
    local balancer server metrics
    for balancer in "${balancers[@]}"; do
        metrics=$(curl --fail --silent --show-error --max-time 3 "http://$balancer:$status_port/metrics" | grep '^haproxy_server_status{proxy="k8s-api"') || { echo "$balancer reports no server states"; return 1; }
        for server in "${servers[@]}"; do
            grep -qF "server=\"$server\",state=\"UP\"} 1" <<<"$metrics" || { echo "$server is not up behind $balancer"; return 1; }
        done
    done
}

# was_in_service NODE RECORD: whether the last `pulumi up` has recorded this machine, and not as out of service. As a setting, that would
# change this step in the `up` after each join.
was_in_service() {
    local record=$2 entry type key address instance
    read -r _ type key address instance < <(printf '%s\n' "${machines[@]}" | awk -v name="$1" '$1 == name')
    entry=$(sed 's/"ingress":/\n/g' <<<"$record" | grep -F "{\"name\":\"$1\",\"address\":\"$address\",") || return
    [[ -z $instance || $entry != *'"instanceId":'* || $entry == *"\"instanceId\":\"$instance\""* ]] || return
    [[ $entry == *"\"hostKey\":\"$type$key"* &&
        $(grep -o '"outOfService":[^]]*' <<<"$record") != *"\"$1\""* ]]
}

# The nodes that are not Ready and are not waited for: all but control planes that stay, and workers that join or return.
excused_nodes() {
    local unready node record
    unready=$(unready_nodes "") || return
    [ -n "$unready" ] || return 0
    record=$(in_system get configmap "$inventory_record" -o 'jsonpath={.data.inventory}' 2>/dev/null | tr -d ' \n') || record=
    for node in $unready; do
        if [[ " ${names[*]} " != *" $node "* ]] || { [[ " ${servers[*]} " != *" $node "* ]] && was_in_service "$node" "$record"; }; then echo "$node"; fi
    done
}

nodes_ready() {
    local ready waiting dead
    dead=$(excused_nodes) || { echo "the API did not list the nodes"; return 1; }
    ready='.status.conditions[?(@.type=="Ready")]'
    waiting=$(kubectl --request-timeout=10s get "${names[@]/#/node/}" --no-headers -o "custom-columns=NAME:.metadata.name,READY:$ready.status,WHY:$ready.message" |
        awk -v dead=" ${dead//$'\n'/ } " '$2 != "True" && index(dead, " " $1 " ") == 0') || { echo "$waiting"; return 1; }
    [ -z "$waiting" ] || { echo "$waiting"; return 1; }
}

# replace_pods_on NODES: failed nodes may have had all replicas, whose eviction takes longer than this step waits.
replace_pods_on() {
    local node
    for node in $1; do
        kubectl --request-timeout=10s -n kube-system delete pod -l 'k8s-app in (kube-dns,metrics-server)' --field-selector "spec.nodeName=$node" --wait=false >/dev/null
    done
}

# or_replace_pods CHECK: a node that has just failed stays Ready, and its pods available, for the node grace period. After
# `quorate recover`, that period starts again.
or_replace_pods() {
    "$1" && return
    replace_pods_on "$(excused_nodes)"
    return 1
}

# Of the newest generation as many as wanted are there and available, and one at least; a field that is not yet there makes
# a line too short.
deployed() {
    local fields dead optional skipped object lacking=
    dead=$(excused_nodes) || { echo "the API did not list the nodes"; return 1; }
    replace_pods_on "$dead"
    fields='{.metadata.name} {.metadata.generation} {.status.observedGeneration} {.spec.replicas}{.status.desiredNumberScheduled}'
    fields+=' {.status.updatedReplicas}{.status.updatedNumberScheduled} {.status.availableReplicas}{.status.numberAvailable}'
    optional=$(kubectl --request-timeout=10s -n kube-system get deployments,daemonsets -l "$addon_label" -o name) || return
    skipped=$(printf '%s\n' $dead "${out_of_service[@]}" | sort -u | wc -w)
    for object in daemonset/kube-proxy daemonset/flannel $optional; do
        [[ $skipped == 0 || $object != daemonset* ]] || lacking=$(advance_rollout "${object#*/}" "$dead") || return
        [ -z "$lacking" ] || { echo "$lacking"; return 1; }
    done
    kubectl --request-timeout=10s -n kube-system get deployment/coredns daemonset/kube-proxy daemonset/flannel $optional \
        -o "jsonpath={range .items[*]}$fields{\"\\n\"}{end}" |
        awk -v dead="$skipped" 'NF { lines++ }
            NF && ($2 != $3 || $4 - $5 > dead || $4 - $6 > dead || $6 < 1) { print "not yet: " $0; waiting = 1 }
            END { exit waiting || lines < 3 }'
}

# It needs no pod network. The user deletes it if their CNI plugin replaces it.
kube_proxy_deployed() {
    local found dead lacking
    found=$(in_system get daemonset/kube-proxy --ignore-not-found) || return
    [ -n "$found" ] || return 0
    dead=$(excused_nodes) || { echo "the API did not list the nodes"; return 1; }
    lacking=$(advance_rollout kube-proxy "$dead") || return
    [ -z "$lacking" ] || { echo "$lacking"; return 1; }
}

# A DaemonSet's rollout takes as long as the cluster is large, so its timeout starts again whenever more pods are updated or available
# than ever before. The file holds that count, or "done".
progress=/run/quorate-rollout
deployed_or_advanced() {
    local count
    if "$1"; then echo "done" >"$progress"; return; fi
    count=$(in_system get daemonsets -o 'jsonpath={range .items[*]}{.status.updatedNumberScheduled} {.status.numberAvailable}{"\n"}{end}' |
        awk '{ sum += $1 + $2 } END { print sum + 0 }') || return
    ((count > $(<"$progress"))) && echo "$count" >"$progress"
}

# await_rollouts WHAT CHECK
await_rollouts() {
    echo 0 >"$progress"
    until [ "$(<"$progress")" = "done" ]; do wait_for 240 "$1 to be rolled out" deployed_or_advanced "$2"; done
    rm "$progress"
}

# The API server reaches metrics-server, which has scraped the kubelets; unless the site has no image for it.
serves_metrics() {
    local found
    found=$(kubectl --request-timeout=10s get apiservices -l "$addon_label" -o name) || return
    [ -z "$found" ] || kubectl --request-timeout=10s get --raw /apis/metrics.k8s.io/v1beta1/nodes >/dev/null
}

wait_for 120 "all etcd members to be voting and in sync" voters_in_sync
wait_for 60 "every API server to be up behind every load balancer" balanced
# Without a pod network of ours nodes become Ready only when the user's own is installed.
if [ "$pod_network" = true ]; then
    wait_for 240 "all nodes to be Ready" nodes_ready
    await_rollouts "CoreDNS and the DaemonSets" deployed
    wait_for 180 "cluster DNS at $dns_address to answer" or_replace_pods dns_answers
    [[ " ${addons[*]} " != *" metrics-server "* ]] || wait_for 180 "the metrics API to respond" or_replace_pods serves_metrics
    for node in $(excused_nodes); do
        [[ " ${names[*]} " != *" $node "* ]] || warn "$node is not Ready; repair it, or set outOfService: true on its host"
    done
elif [ -n "$kube_proxy_digest" ]; then
    await_rollouts kube-proxy kube_proxy_deployed
fi
printf 'verified %s\n' "${machines[@]}"
