# Inputs: admin_socket all_sockets api_sockets http_seconds http_sockets master tcp_seconds tcp_sockets
# Includes: ../retry.sh ../connections/admin.sh ../connections/endQuietly.sh

# On the old owner of the VIP, when new connections go to the new one. Prints how many connections were cut. Needs endQuietly.sh.
# Programs of this host still connect to itself until it releases the VIP: their connections do not count.

# First: without a master socket, a reload puts these connections out of reach.
[[ -z $admin_socket || -z $api_sockets ]] || end_quietly "$tcp_seconds" "$api_sockets" ""
drain_ingress $((http_seconds - SECONDS)) "$tcp_seconds" "$tcp_sockets"

# After a reload, the old worker closes each HTTP connection: with its next response if `option idle-close-on-response` is set. It
# keeps serving if the configuration does not load.
if [ -n "$master" ] && ! has_ended "$http_sockets"; then
    before=$(serving_process)
    kill -USR2 "$master"
    # Server states that are set next must reach the new worker.
    [ -z "$before" ] || retry 10 0.2 serves_other_than "$before"
    retry "$http_seconds" 0.2 has_ended "$http_sockets"
fi

# Otherwise, a client that only listens would notice minutes later.
ss -Htn state established "$all_sockets" | wc -l
timeout 10 ss -HtnK state established "$all_sockets" >/dev/null 2>&1 || true
