# Waits for nodes to register, and gives all nodes the labels, taints and cordons that keepNodes.sh saved. Prints `absent`, the name and the
# saved settings of each node that does not register, and `network`, the name and the subnet of each that needs podNetwork.sh. Needs
# clients.sh, nodes.sh, retry.sh.
late=()
all_registered() {
    local node
    present=" $(api get nodes -o 'jsonpath={.items[*].metadata.name}') " || return
    late=()
    for node in "${beginning[@]}"; do [[ $present == *" $node "* ]] || late+=("$node"); done
    [ ${#late[@]} = 0 ]
}
retry "$seconds" 1 all_registered || [ ${#late[@]} -gt 0 ] || { echo "timed out after $seconds s waiting for its API server to list the nodes" >&2; exit 1; }

saved=$(cat "$nodes_file" 2>/dev/null)
for node in "${silent[@]}" "${late[@]}"; do
    [[ $present == *" $node "* ]] || echo "absent $node" $(settings_of <<<"$saved" | sed -n "s/^\(label\|taint\) $node //p")
done

# Like `settings_of`, these turn a description into lines for `change_node`.
removals() { settings_of | sed -E 's/^(taint [^=]*)=.*(:[A-Za-z]+)$/\1\2-/; t; s/=.*/-/'; }
cordons() { awk '$1 == "node" { print $4, $3 }'; }
# difference FILTER A B: the filter's lines for A that B lacks.
difference() { "$1" <<<"$2" | grep -vxFf <("$1" <<<"$3"); }

change_node() {
    case $1 in
        cordon) api cordon "$2" ;;
        # The controller may leave the cordon's taint when others write to the node.
        uncordon) api uncordon "$2" && { api taint node "$2" node.kubernetes.io/unschedulable- 2>/dev/null || true; } ;;
        *) api "$1" node "$2" --overwrite "$3" ;;
    esac
}

# With the run's annotation, by which `quorate undrain` tells the cordon from an operator's.
cordon_drained() {
    local name by labels exclusion=node.kubernetes.io/exclude-from-external-load-balancers
    while read -r _ name by; do
        labels=
        ! grep -qxF "label $name $exclusion=quorate" <<<"$saved" || labels="\"$exclusion\":\"quorate\""
        [[ $present != *" $name "* ]] || api patch node "$name" --type merge \
            -p '{"metadata":{"labels":{'"$labels"'},"annotations":{"quorate.dev/cordoned-by-run":"'"$by"'"}},"spec":{"unschedulable":true}}' >/dev/null || return
    done < <(grep '^drained ' <<<"$saved")
}

# Only a node with a `node` line loses anything: the first release saved none. Pods cannot slip in, because uncordons come last.
converge() {
    local now complete kind name what
    cordon_drained || return
    now=$(describe_nodes) || return
    complete=" $(awk '$1 == "node" { printf "%s ", $3 }' <<<"$saved")"
    while read -r kind name what; do
        [[ $present != *" $name "* ]] || change_node "$kind" "$name" "$what" >/dev/null || return
    done < <(
        difference cordons "$saved" "$now" | grep '^cordon '
        difference settings_of "$saved" "$now"
        difference removals "$now" "$saved" | awk -v complete="$complete" 'index(complete, " " $2 " ")'
        difference cordons "$saved" "$now" | grep '^uncordon '
    )
}
[ -z "$saved" ] || retry "$seconds" 2 converge || exit 1
# A run excludes a node from remediation only as long as it is cordoned.
retry "$seconds" 2 api label nodes -l quorate.dev/excluded-from-remediation --field-selector spec.unschedulable=false \
    remediation.medik8s.io/exclude-from-remediation- quorate.dev/excluded-from-remediation- >/dev/null || exit 1

# A new Node lacks flannel's annotations, which flannel writes only when it starts. And a running flannel does not notice that another node's
# subnet has changed, so all nodes are listed if that may have happened. A Node gets its subnet a moment after it has registered.
have_subnets() { now=$(describe_nodes) && ! grep -q '^node .* $' <<<"$now"; }
# Some CNI plugins assign addresses themselves, and no Node ever has a subnet.
grep -q '^node .* $' <<<"$saved" && ! grep -qE '^node ([^ ]+ ){3}[^ ]' <<<"$saved" && exit
retry "$seconds" 1 have_subnets || now=$(describe_nodes) || exit 1
subnets() { awk '$1 == "node" && $5 { print "network", $3, $5 }'; }
if [ -n "$(difference subnets "$now" "$saved")" ]; then
    subnets <<<"$now"
else
    grep -vFf <(awk '$1 == "node" { print "node " $2 " " }' <<<"$saved") <<<"$now" | subnets
fi
