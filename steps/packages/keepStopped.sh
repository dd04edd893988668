# keep_stopped UNIT...: while this script runs, nothing starts those that are stopped. A Debian package would start the keepalived that
# was stopped to move the VIP away. The condition is about this script's open lock, so it lapses however the script ends.
keep_stopped() {
    local unit
    for unit in "$@"; do
        ! timeout 10 systemctl is-active --quiet "$unit" || continue
        unit=/run/systemd/system/${unit%.service}.service.d
        mkdir -p "$unit"
        printf '[Unit]\nConditionPathExists=!/proc/%s/fd/201\n' $$ >"$unit/quorate-upgrade.conf"
        timeout 60 systemctl daemon-reload
    done
}
