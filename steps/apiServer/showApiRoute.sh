# Prints the addresses at which this node's kubelet reaches the API, one on each line; none if they are unknown.
server=$(awk '$1 == "server:" { print $2; exit }' /etc/kubernetes/kubelet.conf)
[[ $server =~ //\[([0-9a-fA-F:]+)\] || $server =~ //([[:alnum:]_.-]+) ]] || exit 0
timeout 10 getent ahosts -- "${BASH_REMATCH[1]}" | awk '$2 == "STREAM" { print $1 }'
