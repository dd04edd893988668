# Ends connections which HAProxy passes through as bytes, each at a moment when it has no request under way and its client is not
# likely to send one: a client whose request meets a closing connection sees it fail. Needs retry.sh and admin.sh.

# For awk: reads sessions from `show sess`, a line "clients", and sockets from `ss -HtinO`. Prints how many of the clients have a
# session, then the commands for HAProxy that end the quiet ones. `sent` and `received` are milliseconds since the balancer did either.
# Each `stage`, from 1 to 3, accepts more moments.
quiet_ones='
BEGIN {
    # HTTP/2 clients acknowledge an answer with a frame of their own that wants no answer.
    acknowledged = 50
    # Between these times after an answer, a client that asks regularly will not ask again so soon. The connection closes some
    # time after `ss` has seen it, so the first stage leaves a margin.
    soon = is_ingress ? 100 : 30; late = stage == 1 ? 250 : 500
    # Whoever has neither asked nor heard anything for so long is about to do so no more than at any other time. Longer than the
    # two seconds after which the leaders of the controllers of Kubernetes renew their leases.
    long = 2500
    # So long after the last request even one without an answer is a watch that waits for events.
    very_long = 5000
}
/^clients$/ { clients = 1; next }
# On a dual-stack socket, HAProxy and ss spell an IPv4 client differently.
{ gsub(/\[|\]|::ffff:/, "") }
# In its first seconds a connection may be in its TLS handshake. That ends with tickets from the server, which look like the answer to the
# request that came with the end of the handshake (TRAPS 82).
!clients { sub(/:$/, "", $1); session[substr($3, 5)] = $1; young[substr($3, 5)] = / age=[0-2]s /; next }
$4 in session {
    left++
    sent = received = 0
    for (i = 5; i <= NF; i++) {
        if ($i ~ /^lastsnd:/) sent = substr($i, 9) + 0
        if ($i ~ /^lastrcv:/) received = substr($i, 9) + 0
    }
    answered = sent <= received + acknowledged
    fresh = answered && sent >= soon && sent <= late
    # A client keeps time by its requests, so after a slow answer the next one is due (TRAPS 82); and what follows on an answer at
    # once may be a request. Whoever hears something long after it has asked watches.
    if (stage < 3) fresh = fresh && sent <= received && (received <= late || received >= long)
    idle = answered && sent >= long && received >= long
    waiting = sent >= very_long && received >= very_long
    # An application has no watches: these are a download and a slow request.
    if (is_ingress) { fresh = fresh && received < long; waiting = 0 }
    # HAProxy rejects a line that exceeds its buffer.
    if (!young[$4] && (fresh || idle || waiting) && length(commands) < 8000) commands = commands "shutdown session " session[$4] ";"
}
END { print left + 0; print commands }'

# retry_in_stages SECONDS COMMAND...: until COMMAND succeeds. Its last argument is the stage; each gets a third of the time.
retry_in_stages() {
    local start stage
    start=$(date +%s)
    for stage in 1 2 3; do
        ! retry $((start + $1 * stage / 3 - $(date +%s))) 0.1 "${@:2}" "$stage" || return 0
    done
}

# has_ended SOCKETS: succeeds if no connection passes this filter of `ss`, or if the filter is empty.
has_ended() { [ -z "$1" ] || [ "$(ss -Htn state established state fin-wait-1 "$1" | wc -l)" = 0 ]; }

# Prints the socket of HAProxy's master process. Debian's unit opens one, Red Hat's does not.
master_socket() {
    local worker master
    worker=$(serving_process)
    master=$(awk '$1 == "PPid:" { print $2 }' "/proc/${worker:-none}/status")
    # In a container, HAProxy reports another PID than it has on the host.
    tr '\0' '\n' <"/proc/${master:-none}/cmdline" |
        awk '/haproxy$/ { own = 1 } own && last == "-S" { sub(/^unix@/, ""); sub(/,.*/, ""); print; exit } { last = $0 }'
} 2>/dev/null

# find_old_workers: sets `old_workers` to the PIDs of those that kept their connections at a reload. They run no health checks, and
# only the master process reaches them.
find_old_workers() {
    old_workers=
    master_at=$(master_socket) && [ -n "$master_at" ] || return 0
    old_workers=$(echo "show proc" | admin_socket=$master_at admin | awk '/^#/ { old = /old workers/; next } old { print $1 }') || true
}

# ask_worker WORKER COMMANDS: WORKER is `current` or one of `old_workers`.
ask_worker() {
    if [ "$1" = current ]; then echo "$2" | admin; else echo "@!$1; $2" | admin_socket=$master_at admin; fi
}

# end_quiet_ones WORKERS SOCKETS SESSIONS STAGE: those of this moment. Succeeds when there is nothing more to do.
end_quiet_ones() {
    local worker lines plan is_done=true
    left=0
    for worker in $1; do
        lines=$(ask_worker "$worker" "show sess" | grep -E -- " $3") || continue
        plan=$({ printf '%s\n' "$lines"; echo clients; ss -HtinO state established "$2"; } | awk -v stage="$4" -v is_ingress="${is_ingress:-0}" "$quiet_ones")
        [ "${plan%%[!0-9]*}" != 0 ] || continue
        left=$((left + ${plan%%[!0-9]*}))
        ! ask_worker "$worker" "${plan#*[!0-9]}" >/dev/null || is_done=false
    done
    $is_done
}

# end_quietly_in WORKERS SECONDS SOCKETS SESSIONS: for so long at most, those whose clients' sockets pass this filter of `ss`, and whose
# lines of `show sess` match this expression. `left` is how many there still are.
end_quietly_in() { retry_in_stages "$2" end_quiet_ones "$1" "$3" "$4"; }

# end_quietly SECONDS SOCKETS SESSIONS: in all workers.
end_quietly() {
    find_old_workers
    end_quietly_in "current $old_workers" "$@"
}

# drain_ingress WAIT SECONDS SOCKETS: gives the program that terminates TLS WAIT seconds to close the busy connections, which have no
# safe moment, and then closes the others between requests.
drain_ingress() { retry "$1" 0.2 has_ended "$3" || [ -z "$admin_socket" ] || is_ingress=1 end_quietly "$2" "$3" ""; }
