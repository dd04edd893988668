# Starts or reloads HAProxy. Needs steps.sh, and admin_socket.
serving_process() { timeout 5 socat -t 3 - "UNIX-CONNECT:$admin_socket" <<<"show info" 2>/dev/null | sed -n 's/^Pid: //p' || true; }

# is_replaced PID UNIT
is_replaced() {
    local pid
    pid=$(serving_process)
    [[ -z $pid || $pid == "$1" ]] || return 0
    echo "no new process has started; see journalctl -u $2: $(timeout 10 journalctl --unit "$2" --lines 20 --output cat 2>&1 | grep -F ALERT | head -n 1)"
    return 1
}

# ensure_haproxy UNIT [ACTION]: systemctl reports a reload as successful even if the new process cannot bind a port, and the old one
# keeps serving with the old configuration.
ensure_haproxy() {
    local before
    [ "$2" != reload ] || before=$(serving_process)
    ensure_service "$1" "$2"
    [ "$2" != reload ] || wait_for 30 "HAProxy to run with its new configuration" is_replaced "$before" "$1"
}
