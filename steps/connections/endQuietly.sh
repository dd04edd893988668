# Ends connections which HAProxy passes through as bytes, each at a moment when it has no request under way and its client is not
# likely to send one: a client whose request meets a closing connection sees it fail. Needs retry.sh and admin.sh.

# For awk: reads sessions from `show sess`, a line "clients", and sockets from `ss -HtinO`. Prints how many of the clients have a
# session, then the commands for HAProxy that end the quiet ones. `sent` and `received` are milliseconds since the balancer did either.
# `choosy` waits for the best moments only.
quiet_ones='
BEGIN {
    # HTTP/2 clients acknowledge an answer with a frame of their own that wants no answer.
    acknowledged = 50
    # Between these times after an answer, a client that asks regularly will not ask again so soon.
    soon = 30; late = 500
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
    if (choosy) fresh = fresh && sent <= received && (received <= late || received >= long)
    idle = answered && sent >= long && received >= long
    waiting = sent >= very_long && received >= very_long
    if (!young[$4] && (fresh || idle || waiting)) commands = commands "shutdown session " session[$4] ";"
}
END { print left + 0; print commands }'

# end_quiet_ones SOCKETS SESSIONS CHOOSY: those of this moment. Succeeds when there is nothing more to do.
end_quiet_ones() {
    local lines plan
    left=0
    lines=$(echo "show sess" | admin | grep -E -- " $2") || return 0
    plan=$({ printf '%s\n' "$lines"; echo clients; ss -HtinO state established "$1"; } | awk -v choosy="$3" "$quiet_ones")
    left=${plan%%[!0-9]*}
    [ "$left" != 0 ] || return 0
    ! printf '%s\n' "${plan#*[!0-9]}" | admin >/dev/null
}

# end_quietly SECONDS SOCKETS SESSIONS: for so long at most, those whose clients' sockets pass this filter of `ss`, and whose lines
# of `show sess` match this expression. `left` is how many there still are. In the last third of the time a fair moment is
# better than none.
end_quietly() {
    local last=$(($1 / 3))
    retry $(($1 - last)) 0.1 end_quiet_ones "$2" "$3" 1 || retry "$last" 0.1 end_quiet_ones "$2" "$3" 0 || true
}
