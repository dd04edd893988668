# On the old owner, when new connections go to the new one. Prints how many connections were cut. Needs endQuietly.sh and
# reloadHaproxy.sh. Programs of this host still connect to itself, and do so until it releases the VIP: theirs do not count.
set -e

# The API passes through as bytes, so HAProxy cannot tell its clients to leave. They open their connections anew, at the new owner.
# First: without a master socket, a reload puts them out of reach.
[ -n "$behind_pound" ] || end_quietly "$api_seconds" "$api_sockets" ""
drain_ingress $((ingress_seconds - SECONDS)) "$api_seconds" "$tcp_sockets"

# This process would close idle connections at a reload (loadBalancer.sh). A frontend that is shut down keeps them until their next
# response or their idle timeout of 10 s, and keeps its listening socket for the reload.
if [ -s "$reload_deferred" ] && [ "$(serving_process)" = "$(<"$reload_deferred")" ]; then
    awk '$1 == "frontend" { name = $2 } /idle-close-on-response/ { printf "shutdown frontend %s;", name } END { print "" }' \
        /etc/haproxy/haproxy.cfg | admin >/dev/null || true
    retry 11 0.2 has_ended "$ingress_sockets" || true
fi

# A reload leaves the old HAProxy process with its connections, and the next response on each says `Connection: close` (`option
# idle-close-on-response`). Behind Pound the API is HTTP too, and each client that sends a request in time leaves.
[ -z "$ingress_sockets$behind_pound" ] || reload_haproxy haproxy
[ -z "$behind_pound" ] || retry "$api_seconds" 0.2 has_ended "$api_sockets" || true
retry "$ingress_seconds" 0.2 has_ended "$ingress_sockets" || true

# What is left after the time ends with a FIN by a restart.
left=$(ss -Htn state established "src $address and ! dst $address" | wc -l)
[ "$left" = 0 ] || timeout 120 systemctl restart haproxy
echo "$left"
