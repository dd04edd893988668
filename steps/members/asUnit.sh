# An etcd member that has its host for itself: a unit, which systemd starts while $held is not there.
has_member() { [ -e "/etc/systemd/system/$unit.service" ]; }
# One that waits for a leader, or to be started again, runs as well.
member_runs() { case $(timeout 30 systemctl show --property=ActiveState --value "$unit") in inactive | failed) return 1 ;; esac; }
may_start() { [ ! -e "$held" ]; }
forbid_start() { : >>"$held" && sync -d "$held" "${held%/*}"; }
allow_start() { rm -f "$held"; }
# end_member SECONDS: systemd kills what does not end.
end_member() {
    timeout "$1" systemctl stop "$unit" && return
    echo "$unit has not stopped within $1 s; see: journalctl -u $unit" >&2
    return 1
}
restart_member() {
    timeout "$1" systemctl restart "$unit" && return
    echo "$unit failed to restart; see: journalctl -u $unit" >&2
    return 1
}
# Started is one that sees a leader; the others may have still to begin.
start_member() { timeout 60 systemctl start --no-block "$unit"; }
# What it has begun with must not be there when its disk is lost: it would begin again, and have forgotten whom it voted for (TRAPS 5).
has_begun() { rm -f "$beginning"; }
# follow_member SECONDS: what it says from now on; nothing when it does not run.
follow_member() { ! member_runs || timeout "$1" journalctl --quiet --unit="$unit" --lines=0 --follow --output=cat; }
# Its flags, as text.
member_config() { cat "/etc/systemd/system/$unit.service" 2>/dev/null; }
