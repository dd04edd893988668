# Saves the state of all nodes for restoreNodes.sh. A rerun saves nothing new, because the API may serve the restored cluster by then. Needs
# clients.sh, nodes.sh.
[ ! -s "$nodes_file" ] && [ ! -e "$data/before-$run" ] || exit 0
describe_nodes >"$nodes_file.new" && mv -f "$nodes_file.new" "$nodes_file"
