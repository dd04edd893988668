# Inputs: data manifest poll_seconds restart_seconds stall_seconds defragment()
# Requires: ../kubelet/nodeLease.sh

# Defragments the host's member for as long as that makes progress. Needs nodeLease.sh and the function `defragment`.
#
# The member blocks all reads meanwhile, so a stacked one fails its liveness probe, as does the host's API server. A kubelet that restarts
# counts failures from 0 again, and leaves all containers running. Nothing is stopped, so nothing has to be started if this script dies.
restart_kubelet() {
    ((SECONDS - restarted >= restart_seconds)) || return 0
    restarted=$SECONDS
    timeout 10 systemctl --no-block try-restart kubelet
}
# etcd copies the database into a temporary file.
is_stalled() {
    local now
    now=$(stat -c '%s %y' "$data"/member/snap/db* 2>/dev/null)
    [ "$now" = "$files" ] || files=$now progressed=$SECONDS
    ((SECONDS - progressed >= stall_seconds))
}

restarted=$SECONDS progressed=$SECONDS files=
exec 3< <(defragment)
pid=$!
# `read` returns 1 at the end of the output, and more than 128 at its timeout.
while read -r -t "$poll_seconds" -u 3 _; result=$?; ((result != 1)); do
    ((result > 128)) || continue
    if is_stalled; then
        kill "$pid"
        echo "the defragmentation has written nothing for $stall_seconds s; check the disk of $data" >&2
        exit 1
    fi
    # kubelet uses the host's own API server, so it cannot renew its Lease.
    [ ! -e "$manifest" ] || { restart_kubelet; renew_node_lease; }
done
wait "$pid"
