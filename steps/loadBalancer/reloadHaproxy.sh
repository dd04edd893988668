# Requires: ../connections/admin.sh ../retry.sh

# The only way to reload HAProxy. Needs retry.sh and admin.sh.

# Prints "BACKEND/SERVER ADDRESS FLAG" for each server. The flag is 1 if it was set to maint at runtime.
maint_flags() { admin <<<"show servers state" 2>/dev/null | awk '$1 ~ /^[0-9]+$/ && NF > 7 { print $2 "/" $4, $5, ($7 % 2 && $7 % 8 < 4) }' || true; }

# restore_maint FLAGS: a reload would return a drained host to rotation. A server with a new address is another machine.
restore_maint() {
    local server address
    [[ $1$'\n' == *$' 1\n'* ]] || return 0
    while read -r server address _; do
        [[ $'\n'$1 != *$'\n'"$server $address 1"* ]] || admin <<<"set server $server state maint" >/dev/null || true
    done < <(maint_flags)
}

# reload_haproxy UNIT: succeeds once a new process serves, and otherwise prints the cause on standard error. systemctl reports success
# even if the new process cannot bind a port, and the old one keeps serving with the old configuration.
reload_haproxy() {
    local before since cause alerts flags
    before=$(serving_process) since=$(date +%s) flags=$(maint_flags)
    if cause=$(timeout 120 systemctl reload "$1" 2>&1); then
        ! retry 30 0.2 serves_other_than "$before" || { restore_maint "$flags"; return 0; }
        cause="no new process serves after 30 s"
    fi
    # A running process logs a backend without servers as an alert, too.
    alerts=$(timeout 10 journalctl --unit "$1" --since "@$since" --output cat 2>&1 | grep -vF 'no server available' | grep -F -m 3 ALERT) || true
    cause=${alerts:-${cause:-systemctl reload timed out}}
    echo "HAProxy did not load its new configuration (${cause//$'\n'/ }); see journalctl -u $1" >&2
    return 1
}
