# Inputs: address api_port ingress_seconds quiet_ones seconds
# Includes: ../retry.sh ../connections/endQuietly.sh

# On the previous owner of the VIP, where no HAProxy has its connections: the kernel resets each one between two requests, and the
# client reconnects to the new owner. Prints how many were never idle, and were cut. Needs retry.sh and endQuietly.sh.

# Clients on this host still connect to it until it releases the VIP.
all_sockets="src $address and ! dst $address"
declare -A first_seen=()

# Prints the address and port of each client that passes the filter `sockets`.
clients() { ss -Htn state established "$sockets" | awk '{ gsub(/\[|\]|::ffff:/, ""); print $4 }'; }

# close_idle STAGE: succeeds when no connection is left. The kernel does not report a connection's age.
close_idle() {
    local client sessions='' idle
    for client in $(clients); do
        : "${first_seen[$client]:=$SECONDS}"
        sessions+="$client proto=tcpv4 src=$client age=$((SECONDS - ${first_seen[$client]}))s "$'\n'
    done
    [ -n "$sessions" ] || return 0
    idle=$({ echo "${sessions}clients"; ss -HtinO state established "$sockets"; } | awk -v stage="$1" -v is_ingress="$is_ingress" "$quiet_ones")
    [[ $idle == *session* ]] || return 1
    # A few at a time: the last of a long list would no longer be idle.
    idle=$(cut -d ';' -f 1-100 <<<"${idle#*$'\n'}")
    idle=${idle%;}
    idle=${idle//shutdown session/dst}
    ss -HtnK state established "$sockets and ( ${idle//;/ or } )" >/dev/null 2>&1
    return 1
}

sockets="$all_sockets and sport = :$api_port" is_ingress=0
retry_in_stages "$seconds" close_idle

# An application's busy connection has no safe moment, so the program that terminates TLS first gets time to close it.
sockets="$all_sockets and sport != :$api_port" is_ingress=1
retry $((seconds - SECONDS)) 0.2 has_ended "$sockets" || retry_in_stages "$ingress_seconds" close_idle

sockets=$all_sockets
clients | wc -l
timeout 10 ss -HtnK state established "$sockets" >/dev/null 2>&1 || true
