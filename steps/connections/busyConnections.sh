# Inputs: seconds sockets
# Includes: admin.sh

# Prints "busy", a tab, a port and a count: the connections that are older than `seconds`, and whose client has sent data in the last
# five seconds. Needs admin.sh.
{ admin <<<"show sess"; echo clients; ss -HtinO state established "$sockets"; } | awk -v seconds="$seconds" '
    /^clients$/ { clients = 1; next }
    # On a dual-stack socket, HAProxy and ss spell an IPv4 client differently.
    { gsub(/\[|\]|::ffff:/, "") }
    # An age of a minute or more has another unit first, as in 1m2s.
    !clients { if (match($0, / age=[0-9]+s /)) young[substr($3, 5)] = substr($0, RSTART + 5) + 0 < seconds; else young[substr($3, 5)] = 0; next }
    $4 in young && !young[$4] {
        received = match($0, /lastrcv:[0-9]+/) ? substr($0, RSTART + 8) + 0 : 0
        sub(/.*:/, "", $3)
        if (received < 5000) busy[$3]++
    }
    END { for (port in busy) print "busy\t" port, busy[port] }'
