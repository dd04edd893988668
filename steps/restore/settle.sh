# On a control plane whose API server is ready again: what the snapshot says of then, and does not hold any more. Prints `node` with the name
# of each node that there is, `uid` with each namespace's, and `watch` with what a watch from before the restore is told. Needs clients.sh,
# drains.sh, masterLeases.sh, retry.sh.

# Those that were there when the snapshot was taken.
forget_api_servers
# The lock and the notes of a run of back then. What was written since stays: it may be this restore's own lock. Webhooks of then may have to
# start first.
registry=$(etcd_prefix)
for object in leases/kube-system/quorate-maintenance configmaps/kube-system/quorate-run; do
    # etcdctl 3.5 cannot filter by revision.
    found=$(store get "$registry/$object" --keys-only -w fields) || exit 1
    found=$(awk -v revision="$revision" '$1 == "\"ModRevision\"" && $3 <= revision' <<<"$found")
    [ -z "$found" ] || retry "$seconds" 2 api -n kube-system delete "${object%%/*}/${object##*/}" --ignore-not-found >/dev/null || exit 1
done

# restore_record NAME BASE64: the ConfigMap as keepNodes.sh saved it; empty if there was none.
# shellcheck disable=SC2317 # called by retry
restore_record() {
    api -n kube-system delete "configmap/quorate-$1" --ignore-not-found || return
    [ -z "$2" ] || base64 -d <<<"$2" | api create --validate=false -f -
}
while read -r name record; do
    retry "$seconds" 2 restore_record "${name/drains/drained}" "$record" >/dev/null </dev/null || exit 1
done < <(grep -sE '^(drains|unattended|faults|power|aborted) ' "$nodes_file")
drained=$(drained_nodes) || exit 1

# Nothing else would uncordon the nodes of a run of back then. Controllers may leave a cordon's taint when others write to the node.
marks='{{range .items}}{{$node := .metadata.name}}
{{- range $key, $value := .metadata.annotations}}{{if eq $key "quorate.dev/cordoned-by-run"}}cordoned {{$node}}{{"\n"}}{{end}}{{end}}
{{- range .spec.taints}}{{if or (eq .key "quorate.dev/reboot-pending") (eq .key "node.kubernetes.io/unschedulable")}}{{.key}} {{$node}}{{"\n"}}{{end}}{{end}}{{end}}'
open='{"metadata":{"annotations":{"quorate.dev/cordoned-by-run":null}},"spec":{"unschedulable":false}}'
marked=$(api get nodes -o go-template="$marks") || exit 1
while read -r mark node; do
    [[ $mark == quorate.dev/* || $drained != *"drained $node "* ]] || continue
    case $mark in
        cordoned) retry "$seconds" 2 api patch node "$node" --type merge -p "$open" >/dev/null || exit 1 ;;
        quorate.dev/*) retry "$seconds" 2 api taint node "$node" "$mark-" >/dev/null || exit 1 ;;
        # Gone by itself, or a person's.
        node.*) ! grep -qx "cordoned $node" <<<"$marked" || api taint node "$node" "$mark-" >/dev/null 2>&1 ;;
    esac
done <<<"$marked"
exclusion=node.kubernetes.io/exclude-from-external-load-balancers
retry "$seconds" 2 api label nodes -l "$exclusion=quorate" "$exclusion-" >/dev/null || exit 1

# apply_to_kube_proxy MANAGER FILE: the file holds only some fields, so it must not be applied to a cluster without kube-proxy.
# shellcheck disable=SC2317 # called by retry
apply_to_kube_proxy() {
    local found
    found=$(api -n kube-system get daemonset/kube-proxy --ignore-not-found -o name) || return
    [ -z "$found" ] || api apply --server-side --force-conflicts --field-manager="$1" -f "$2" >/dev/null
}
[ ! -e "$kube_proxy_manifest" ] || retry "$seconds" 2 apply_to_kube_proxy quorate "$kube_proxy_manifest" || exit 1

# What kube-proxy and the pod network dial on every node: the load balancers of then may be there no more.
if [ -e "$manifest" ]; then
    retry "$seconds" 2 apply_to_kube_proxy "$manager" "$manifest" || exit 1
    retry "$seconds" 2 api apply --server-side --force-conflicts --field-manager=quorate -f "$addons" >/dev/null || exit 1
fi

# The snapshot may be older than an optional add-on, such as the one that enforces NetworkPolicies.
for file in "${addons%.yaml}"-*.yaml; do
    [ ! -e "$file" ] || retry "$seconds" 2 api apply --server-side --force-conflicts --field-manager=quorate -f "$file" >/dev/null || exit 1
done

# Nodes that had left. One of the inventory has not: somebody may have deleted it by mistake.
known=$(api get nodes -o 'jsonpath={range .items[*]}{.metadata.name}{"\n"}{end}') || exit 1
for node in $known; do
    if [ -s "$nodes_file" ] && [[ " ${nodes[*]} " != *" $node "* ]] && ! grep -q "^label $node " "$nodes_file"; then
        api delete node "$node" --wait=false >/dev/null || exit 1
    else
        echo "node $node"
    fi
done
api get namespaces -o 'jsonpath={range .items[*]}uid {.metadata.name} {.metadata.uid}{"\n"}{end}' || exit 1
printf 'watch %s\n' "$(api get --raw "/api/v1/namespaces?watch=1&timeoutSeconds=5&resourceVersion=$revision" 2>&1 | head -n 1)"
