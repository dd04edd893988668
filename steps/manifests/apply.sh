# Inputs: active_release api_check control_plane manifests rendered
# Includes: write.sh render.sh copies.sh serving.sh
# Requires: ../steps.sh

# Installs manifests under a running kubelet, waits for the components, and rolls back. Needs steps.sh, write.sh, render.sh, serving.sh.
applying=/etc/kubernetes/quorate/applying
previous=/etc/kubernetes/quorate/previous-manifests

manifest_sum() { sha256sum "$manifests/$1.yaml" 2>/dev/null | cut -d' ' -f1 || :; }

# A line for each component, durable before its manifest is written: its process, and its manifest until then. An interrupted step
# leaves its lines, so the next one waits for the same components.
note_manifests() {
    local component
    for component in "${control_plane[@]}"; do printf '%s %s %s\n' "$component" "$(process_of "$component")" "$(manifest_sum "$component")"; done >>$applying
    sync -d $applying
}

# was_written COMPONENT: its manifest is not what it was at one of the noted moments.
was_written() { awk -v component="$1" -v now="$(manifest_sum "$1")" '$1 == component && $3 != now { seen = 1 } END { exit !seen }' $applying; }

# has_restarted COMPONENT: volumes and variables are not among the flags, so its process must have started with this manifest. kubelet
# restarts nothing for a comment or an unknown field; a restart would have begun within 90 s.
has_restarted() {
    awk -v component="$1" -v process="$(process_of "$1")" -v now="$(manifest_sum "$1")" \
        '$1 == component && $2 == process { exit $3 != now }' $applying && return
    (($(date +%s) - $(stat -c %Y "$manifests/$1.yaml") > 90)) && timeout 10 systemctl is-active --quiet kubelet && return
    echo "$1 still runs with the previous manifest"
    return 1
}

# is_back COMPONENT: $api_check may name a further check of the API server.
is_back() { has_restarted "$1" && is_serving "$1" && { [ "$1" != kube-apiserver ] || "${api_check:-:}"; }; }

# crash_log COMPONENT: prints the log of its new pod, if that has restarted twice. kubelet names a log after the restart count.
crash_log() {
    local log
    for log in /var/log/pods/kube-system_"$1"-*/"$1"/{[2-9],[1-9][0-9]*}.log; do
        [[ -s $log && ${log%/*/*} -nt $applying ]] || continue
        printf '%s' "$log"
        return
    done
    return 1
}

is_decided() { is_back "$1" || crash_log "$1" >/dev/null; }

# An interrupted step has backed up those that worked, unless an upgrade has replaced them since.
keep_manifests() {
    local release
    release=$(cat "$active_release" 2>/dev/null) || release=none
    [ ! -e $applying ] || [ "$(cat $previous/release 2>/dev/null)" != "$release" ] || return 0
    rm -f $previous/release
    back_up_manifests $previous "${control_plane[@]}"
    write_output $previous/release echo "$release"
}

# apply_manifests: those in $rendered. If a component does not come back, it sets $failed to it, and $failure_log to its last words.
apply_manifests() {
    local component crashed
    failed='' failure_log=''
    keep_manifests
    note_manifests
    install_manifests "$rendered"
    for component in "${control_plane[@]}"; do
        was_written "$component" || continue
        changed "$component settings"
        (wait_for 180 "$component to run with its new manifest" is_decided "$component") &&
            { ! crash_log "$component" >/dev/null || is_back "$component"; } && continue
        failed=$component
        if crashed=$(crash_log "$component"); then failure_log=$(tail -n 5 "$crashed" | cut -d' ' -f4- | cut -c1-400); fi
        echo "$component failed; it logged: $failure_log"
        return
    done
}

# revert_manifests: to the accepted settings, after apply_manifests.
revert_manifests() {
    local component
    note_manifests
    render_previous "$rendered" "$active_release" $previous
    roll_back_manifests $previous "$rendered"
    for component in "${control_plane[@]}"; do
        ! was_written "$component" || wait_for 180 "$component to be healthy after the rollback" is_back "$component"
    done
    end_applying
    settle
}

end_applying() {
    rm -f $applying
    rm -rf $previous "$rendered"
}
