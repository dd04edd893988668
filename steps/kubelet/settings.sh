# Inputs: baseline current declared kubelet_state staged_settings working
# Requires: health.sh ../kubeletFields/fields.sh ../steps.sh

# Decides which of the $declared fields kubelet gets now, and stages the others. Needs steps.sh, fields.sh and health.sh.
copy=$baseline/files$current
wanted=$kubelet_state/wanted
next=$kubelet_state/next

has_joined() { [ -e /etc/kubernetes/kubelet.conf ]; }
is_edited() { [ -f "$current" ] && [ -f "$copy" ] && ! is_pending "$current" && ! is_same "$current" "$copy"; }
is_declared_as_before() { if [ -e "$staged_settings" ]; then has_same_fields "$staged_settings" "$wanted"; else has_same_fields "$copy" "$wanted"; fi; }

# An edit by hand counts once kubelet has loaded it, if it is in the notation that fields.sh reads.
update_working() {
    if ! is_pending "$current" && grep -qsx 'kind: KubeletConfiguration' "$current" && ! cmp -s "$current" "$working" &&
        { [ ! -e "$working" ] || has_loaded "$current"; }; then
        copy_settings "$current" "$working"
    fi
    [ -e "$working" ] || copy_settings <(grep -E '^(apiVersion|kind): ' "$wanted") "$working"
}

# `quorate upgrade` refuses to drain a node whose kubelet is down, so only this step can correct the settings that it crashes with.
needs_repair() {
    keeps_edits && [ -n "$(drain_fields "$working" "$wanted")" ] || return 1
    is_pending "kubelet.service repair" || { cmp -s "$current" "$working" && is_crash_looping; }
}

put_settings() {
    (umask 077; mkdir -p "$kubelet_state"; printf %s "$declared" >"$wanted")
    update_working
    if ! has_joined; then
        copy_settings "$wanted" "$next"
    elif needs_repair; then
        changed "kubelet.service repair"
        changed "kubelet.service restart"
        copy_settings "$wanted" "$next"
    elif keeps_edits && is_edited && is_declared_as_before; then
        put_file 0600 "$current" <"$copy"
        [ -e "$staged_settings" ] || rm "$wanted"
        return
    else
        (umask 077; with_harmless_fields "$working" "$wanted" >"$next")
    fi
    # Another order of fields is no reason for a restart.
    ! has_same_fields "$copy" "$next" || copy_settings "$copy" "$next"
    # put_file sees no edit if all of it stays until the drain.
    if is_edited && is_same "$next" "$current" && ! has_same_fields "$current" "$wanted"; then save_edit "$current" "$current" "$current"; fi
    put_file 0600 "$current" <"$next"
    rm "$next"
}

# Comes last, so that a harmless field that was rolled back is not staged with the others.
stage_settings() {
    local fields=
    [ ! -e "$wanted" ] || fields=$(drain_fields "$working" "$wanted")
    if [ -n "$fields" ]; then
        cmp -s "$wanted" "$staged_settings" || { changed "$staged_settings"; copy_settings "$wanted" "$staged_settings"; }
        warn "these kubelet settings are staged, because they can affect running pods: ${fields//$'\n'/, }; run quorate upgrade to apply them in a drain"
    elif [ -e "$staged_settings" ]; then
        changed "$staged_settings"
        rm "$staged_settings"
    fi
    rm -f "$wanted"
}
