# Restarts a node's kubelet with changed settings, and rolls them back if it does not come up. Its containers keep running. Needs steps.sh.
current=$folder/settings.conf
# What kubelet last ran with. It reads only *.conf.
working=$folder/settings.working
pki=/var/lib/kubelet/pki

property() { timeout 10 systemctl show --property="$1" --value kubelet.service; }
has_crashed() { [[ $(property NRestarts) == [1-9]* ]]; }
# It responds before it has checked its resource settings, and exits a moment later if they are wrong.
is_healthy() {
    curl --fail --silent --show-error --max-time 2 http://127.0.0.1:10248/healthz || return
    [ "$(ps -o etimes= -p "$(property MainPID)")" -ge 3 ] || { echo "it has only just started"; return 1; }
}
is_decided() { has_crashed || is_healthy; }

roll_back() {
    local said
    said=$(timeout 20 journalctl --unit kubelet.service --identifier kubelet --lines 200 --no-pager --output cat | grep -E '^(E|F)[0-9]' | tail -n 1 | cut -c1-600) || true
    if [ -e "$working" ]; then put_file 0600 "$current" <"$working"; else rm -f "$current"; fi
    limited 180 systemctl restart kubelet.service
    wait_for 60 "kubelet to be healthy after the rollback" is_healthy
    settle
    refuse "kubelet did not become healthy with the new settings, so they were rolled back; correct the configuration and run pulumi up again${said:+. Its last error: $said}"
}

if [ "$has_settings" = false ] && [ -e "$current" ]; then
    changed "$current"
    rm "$current"
fi

if is_changed "$folder/" || is_changed "$drop_in_folder/"; then
    limited 60 systemctl daemon-reload
    # One that has not joined yet reads them when it does, and one that somebody has stopped when it is started.
    if [ -e /etc/kubernetes/kubelet.conf ] && { is_pending "kubelet.service restart" || limited 60 systemctl is-active --quiet kubelet.service; }; then
        changed "kubelet.service restart"
        # Resets the restart count.
        limited 60 systemctl reset-failed kubelet.service
        limited 180 systemctl restart kubelet.service
        if ! (wait_for 60 "kubelet to be healthy" is_decided) || has_crashed; then roll_back; fi
        # The API servers verify it next.
        [ "$requests_certificate" = false ] ||
            (wait_for 120 "kubelet's serving certificate; see kubectl get csr, and quorate-approver.service on the control planes" \
                test -e $pki/kubelet-server-current.pem) || roll_back
    fi
    # Nothing renews the certificate that kubelet no longer uses.
    if [ "$requests_certificate" = true ]; then rm -f $pki/kubelet.{crt,key}; else rm -f $pki/kubelet-server-*.pem; fi
    if [ -e "$current" ]; then
        cp -p "$current" "$working.new"
        sync -d "$working.new"
        mv -f "$working.new" "$working"
    else
        rm -f "$working"
    fi
fi
