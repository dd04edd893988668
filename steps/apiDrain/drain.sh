# Inputs: admin_socket backend drain_seconds server
# Includes: ../retry.sh ../unload.sh ../connections/admin.sh

# On a load balancer: drains an API server until it stops. A systemd unit both starts and ends the drain, so no caller has to come
# back. From the stop on, health checks keep the server out of rotation. Needs retry.sh, unload.sh and admin.sh.
unit=quorate-api-drain-$server

states() { admin <<<"show stat" | awk -F, -v backend="$backend" '$1 == backend && $2 !~ /^(FRONT|BACK)END$/ { print $2, $18 }'; }
has_state() { states | grep -q "^$server $1"; }
has_peer() { states | grep -v "^$server " | grep -q ' UP'; }
# shellcheck disable=SC2317 # run by the unit
hold_drain() {
    trap 'retry 10 1 set_state ready' EXIT
    set_state drain
    retry "$drain_seconds" 0.5 has_state DOWN || :
}
# shellcheck disable=SC2317 # run by the unit
set_state() { admin <<<"set server $backend/$server state $1"; }

# That of an interrupted pulumi up may be about to expire.
unload
# The previous control plane has only just restarted.
retry 10 0.5 has_peer || { echo "no other API server is in rotation" >&2; exit 1; }
# A server that an operator has drained stays drained.
if has_state UP; then
    (umask 077; { declare -p admin_socket backend server drain_seconds; declare -f; echo "rm /run/$unit.sh; hold_drain"; } >"/run/$unit.sh")
    systemd-run --quiet --collect --unit="$unit" bash "/run/$unit.sh" || exit 1
    retry 10 0.2 has_state DRAIN || { echo "HAProxy did not drain it; see journalctl -u $unit" >&2; exit 1; }
fi
