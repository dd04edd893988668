# Inputs: current drop_in_folder flags flags_file folder has_settings pending requests_certificate rollback working
# Includes: health.sh settings.sh
# Requires: ../kubeletFields/fields.sh ../restartGate.sh ../steps.sh

# Restarts a node's kubelet with changed settings, and rolls them back if it does not come up. Its containers keep running.
# Needs steps.sh, restartGate.sh, fields.sh, health.sh and settings.sh.
pki=/var/lib/kubelet/pki

roll_back() {
    local said
    said=$(timeout 20 journalctl --unit kubelet.service --identifier kubelet --lines 200 --no-pager --output cat | grep -E '^(E|F)[0-9]' | tail -n 1 | without_secrets | cut -c1-600) || true
    [ ! -e "$working" ] || put_file 0600 "$current" <"$working"
    if [ -e "$rollback/paths" ]; then
        # The other files stay, because the restored fields may need them.
        sed -i "\|^$flags_file\$|!d" "$rollback/paths"
        restore_previous
    fi
    # If kubelet crashes for another reason, it may have recovered by the next run.
    sed -i '/^kubelet.service repair$/d' "$pending"
    limited 180 systemctl restart kubelet.service
    wait_for 60 "kubelet to be healthy after the rollback" is_healthy
    await_rollback
    drop_previous
    settle
    refuse "kubelet did not become healthy with the new settings, so they were rolled back; correct the configuration and run pulumi up again${said:+. Its last error: $said}"
}

restart_kubelet() {
    is_pending "kubelet.service repair" || gate_restart kubelet.service
    changed "kubelet.service restart"
    if is_pending "kubelet.service repair"; then
        limited 180 systemctl stop kubelet.service
        remove_manager_state
    fi
    # Resets the restart count.
    limited 60 systemctl reset-failed kubelet.service
    limited 180 systemctl restart kubelet.service
    if ! (wait_for 60 "kubelet to be healthy" is_decided) || has_crashed || ! await_node; then roll_back; fi
    # The API servers verify it next.
    [ "$requests_certificate" = false ] ||
        (wait_for 120 "kubelet's serving certificate; see kubectl get csr, and quorate-approver.service on the control planes" \
            test -e $pki/kubelet-server-current.pem) || roll_back
}

# False if a node's first settings are all staged.
needs_restart() { is_changed "$flags_file" || grep -qsvE '^(apiVersion|kind): ' "$folder"/*.conf "$working"; }

# Once there, the file stays, even without fields: `quorate upgrade` changes only its content, not the baseline's list of files.
if [ "$has_settings" = true ] || [ -e "$current" ] || [ -e "$working" ]; then put_settings; fi
[ ${#flags[@]} != 0 ] || remove_file "$flags_file"

if is_changed "$folder/" || is_changed "$drop_in_folder/"; then
    limited 60 systemctl daemon-reload
    # One that has not joined yet reads them when it does, and one that somebody has stopped when it is started.
    if has_joined && needs_restart && { is_pending "kubelet.service restart" || limited 60 systemctl is-active --quiet kubelet.service; }; then
        restart_kubelet
    fi
    # Nothing renews the certificate that kubelet no longer uses.
    if [ "$requests_certificate" = true ]; then rm -f $pki/kubelet.{crt,key}; else rm -f $pki/kubelet-server-*.pem; fi
    [ ! -e "$current" ] || copy_settings "$current" "$working"
fi
drop_previous
stage_settings
