# Waits for nodes that register anew, and gives all nodes the labels and taints that they had before the restore, if an API server has told of
# them. Prints `absent`, the name and what it had for each node that does not come. Needs clients.sh, nodes.sh, retry.sh.
late=()
all_registered() {
    local node
    present=" $(api get nodes -o 'jsonpath={.items[*].metadata.name}') " || return
    late=()
    for node in "${beginning[@]}"; do [[ $present == *" $node "* ]] || late+=("$node"); done
    [ ${#late[@]} = 0 ]
}
retry "$seconds" 1 all_registered || [ ${#late[@]} -gt 0 ] || { echo "its API server has not listed the nodes within $seconds s; run again" >&2; exit 1; }

# What kubelet and controllers set by themselves is left to them. No run is left that would take its own taint off.
kept=$(grep -vE '^taint [^ ]+ (node\.kubernetes\.io/|quorate\.dev/reboot-pending=)|^label [^ ]+ (beta\.)?kubernetes\.io/(arch|os|hostname)=' "$nodes_file" 2>/dev/null)
for node in "${silent[@]}" "${late[@]}"; do echo "absent $node" $(sed -n "s/^\(label\|taint\) $node //p" <<<"$kept"); done
[ -n "$kept" ] || exit 0
now=$(describe_nodes) || exit 1
while read -r kind name what; do
    [[ $present != *" $name "* ]] || retry "$seconds" 2 api "$kind" node "$name" --overwrite "$what" >/dev/null || exit 1
done < <(grep -vxFf <(printf '%s\n' "$now") <<<"$kept")
