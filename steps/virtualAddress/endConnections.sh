# On the old owner, when new connections go to the new one. Prints how many connections were cut. Needs endQuietly.sh. Programs of
# this host still connect to itself, and do so until it lets go of the address: theirs do not count.
set -e

# The API passes through as bytes, so HAProxy cannot tell its clients to leave. They open their connections anew, at the new owner.
# First: the socket that knows them belongs to the new process after a reload.
[ -n "$behind_pound" ] || end_quietly "$api_seconds" "$api_sockets" ""

# A reload leaves the old HAProxy process with its connections: idle ones are closed, answers say `Connection: close` (HAProxy
# management guide, "Stopping and restarting"). Behind Pound the API is HTTP too, and each client that sends a request in time leaves.
has_ended() { [ -z "$1" ] || [ "$(ss -Htn state established state fin-wait-1 "$1" | wc -l)" = 0 ]; }
[ -z "$ingress_sockets$behind_pound" ] || timeout 120 systemctl reload haproxy
[ -z "$behind_pound" ] || retry "$api_seconds" 0.2 has_ended "$api_sockets" || true
retry "$ingress_seconds" 0.2 has_ended "$ingress_sockets" || true

# What is left after the time ends with a FIN by a restart.
left=$(ss -Htn state established "src $address and ! dst $address" | wc -l)
[ "$left" = 0 ] || timeout 120 systemctl restart haproxy
echo "$left"
