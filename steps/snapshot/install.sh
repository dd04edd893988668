# Puts the snapshots' timer into service. Needs steps.sh.
if [ "$has_credentials" = false ] && [ -e /var/lib/quorate/snapshots/stores.conf ]; then
    changed "unused credentials removed"
    rm -f /var/lib/quorate/snapshots/stores.conf /var/lib/quorate/snapshots/webhook
fi
if is_changed /etc/systemd/system/; then limited 60 systemctl daemon-reload; fi
# The program writes it later.
remember_file "$metrics/quorate-snapshot.prom"
ensure_service quorate-snapshot.timer
# The first check runs here, so that a new cluster, store or key has a snapshot when `pulumi up` exits. After a failure, the timer tries again.
if { [ ! -e /var/lib/quorate/snapshots/state ] || is_changed /usr/local/lib/quorate/snapshot; } && ! bounded 300 systemctl start quorate-snapshot.service; then
    failure=$(sed -n 's/^failure //p' /var/lib/quorate/snapshots/state 2>/dev/null) || true
    warn "the first snapshot is missing: ${failure:-it has not finished}; quorate status exits with 4 until the timer has taken one"
fi
