# Saves the state of all nodes for restoreNodes.sh. A rerun saves nothing new, because the API may serve the restored cluster by then. Needs
# clients.sh, drains.sh, nodes.sh.
[ ! -s "$nodes_file" ] && [ ! -e "$data/before-$run" ] || exit 0
drains=$(get_drains -o yaml) || exit 1
drains=$(printf '%s' "$drains" | sed -E '/^  (resourceVersion|uid):/d' | base64 -w0)
{ describe_nodes && drained_nodes && echo "drains $drains"; } >"$nodes_file.new" && mv -f "$nodes_file.new" "$nodes_file"
