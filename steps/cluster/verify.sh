# The end of `up`: what was promised is there. Needs steps.sh and dnsAnswers.sh.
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

nodes_ready() {
    local ready waiting
    ready='.status.conditions[?(@.type=="Ready")]'
    waiting=$(kubectl --request-timeout=10s get "${names[@]/#/node/}" --no-headers -o "custom-columns=NAME:.metadata.name,READY:$ready.status,WHY:$ready.message" |
        awk '$2 != "True"') || { echo "$waiting"; return 1; }
    [ -z "$waiting" ] || { echo "$waiting"; return 1; }
}

# The nodes that are about to leave and do not answer any more: what should run on them cannot be there.
dead_leavers() {
    kubectl --request-timeout=10s get nodes --no-headers -o 'custom-columns=NAME:.metadata.name,READY:.status.conditions[?(@.type=="Ready")].status' |
        awk -v configured=" ${names[*]} " '$2 != "True" && index(configured, " " $1 " ") == 0 { print $1 }'
}

# Of the newest generation as many as wanted are there and available, and one at least; a field that is not yet there makes
# a line too short.
deployed() {
    local fields dead node optional
    dead=$(dead_leavers) || { echo "the API did not list the nodes"; return 1; }
    # They are removed only after this step, and may have had all replicas, whose eviction takes longer than this step waits.
    for node in $dead; do
        kubectl --request-timeout=10s -n kube-system delete pod -l 'k8s-app in (kube-dns,metrics-server)' --field-selector "spec.nodeName=$node" --wait=false >/dev/null
    done
    fields='{.metadata.name} {.metadata.generation} {.status.observedGeneration} {.spec.replicas}{.status.desiredNumberScheduled}'
    fields+=' {.status.updatedReplicas}{.status.updatedNumberScheduled} {.status.availableReplicas}{.status.numberAvailable}'
    optional=$(kubectl --request-timeout=10s -n kube-system get deployments,daemonsets -l "$addon_label" -o name) || return
    kubectl --request-timeout=10s -n kube-system get deployment/coredns daemonset/kube-proxy daemonset/flannel $optional \
        -o "jsonpath={range .items[*]}$fields{\"\\n\"}{end}" |
        awk -v dead="$(wc -w <<<"$dead")" 'NF { lines++ }
            NF && ($2 != $3 || $4 - $5 > dead || $4 - $6 > dead || $6 < 1) { print "not yet: " $0; waiting = 1 }
            END { exit waiting || lines < 3 }'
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
    wait_for 240 "CoreDNS and the DaemonSets to be rolled out" deployed
    wait_for 60 "cluster DNS at $dns_address to answer" dns_answers
    [[ " ${addons[*]} " != *" metrics-server "* ]] || wait_for 120 "the metrics API to respond" serves_metrics
fi
printf 'verified %s\n' "${machines[@]}"
