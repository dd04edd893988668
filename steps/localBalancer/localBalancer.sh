# Puts this node's own load balancer into service; a wrong configuration never reaches a running one. Needs steps.sh, restartGate.sh and ensureHaproxy.sh.
mkdir -p "$chroot"
said=$(limited 30 haproxy -c -f "$rendered" 2>&1) || refuse "HAProxy refuses the configuration: $said"
put_haproxy_file 0644 "$config" <"$rendered"

action=
# A reload keeps established connections on the old process.
if is_changed "$config" || is_changed "$end_sessions"; then action=reload; fi
if is_changed "/etc/systemd/system/$unit"; then
    limited 60 systemctl daemon-reload
    action=
    if was_running "$unit"; then restart_safely "$unit" true; fi
fi
# It tells systemd when it listens.
ensure_haproxy "$unit" "$action"
drop_previous
