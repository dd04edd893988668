# The only way to reload HAProxy. Needs retry.sh and admin.sh.

# reload_haproxy UNIT: succeeds once a new process serves, and otherwise prints the cause on standard error. systemctl reports success
# even if the new process cannot bind a port, and the old one keeps serving with the old configuration.
reload_haproxy() {
    local before since cause alerts
    before=$(serving_process) since=$(date +%s)
    if cause=$(timeout 120 systemctl reload "$1" 2>&1); then
        ! retry 30 0.2 serves_other_than "$before" || return 0
        cause="no new process serves after 30 s"
    fi
    # A running process logs a backend without servers as an alert, too.
    alerts=$(timeout 10 journalctl --unit "$1" --since "@$since" --output cat 2>&1 | grep -vF 'no server available' | grep -F -m 3 ALERT) || true
    cause=${alerts:-${cause:-systemctl reload timed out}}
    echo "HAProxy did not load its new configuration (${cause//$'\n'/ }); see journalctl -u $1" >&2
    return 1
}
