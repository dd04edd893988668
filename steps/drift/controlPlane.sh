# Inputs: active_release applying baseline control_plane failed failure_log previous rendered
# Includes: ../manifests/apply.sh
# Requires: ../steps.sh

# Reverts edits of a control plane's settings and manifests. The step `found` could bootstrap a cluster, so it is not run again. Needs
# steps.sh, release.sh and apply.sh.
while read -r -u 5 kind path; do
    [ "$kind" = file ] || continue
    # Only some files name a version; the user's own stay as they are.
    put=put_file
    [[ ! $path =~ /quorate/(cluster|etcd)\.yaml$ ]] || put=put_versioned
    mode=$(stat -c %a "$baseline/files$path")
    "$put" "$mode" "$path" <"$baseline/files$path"
done 5<"$baseline/found.list"

if has_accepted_settings || grep -qxF "manifests $(cat /etc/kubernetes/quorate/applied 2>/dev/null)" "$baseline/found.list"; then
    serving=
    for component in "${control_plane[@]}"; do ! is_serving "$component" || serving+=" $component "; done
    render_manifests "$rendered" accepted "$active_release" kubeadm
    # The next pulumi up must still learn that one was interrupted, but that one's backup lacks the edit.
    was_interrupted=false
    [ ! -e "$applying" ] || was_interrupted=true
    rm -f "$previous/release"
    apply_manifests
    outcome=
    # A component that was down has nothing to go back to.
    if [[ -n $failed && $serving == *" $failed "* ]]; then
        revert_manifests
        outcome=", so the edit was restored; move what it needs into the stack's configuration"
    fi
    end_applying
    ! $was_interrupted || : >"$applying"
    [ -z "$failed" ] || refuse "$failed did not become healthy with its rendered manifest$outcome${failure_log:+. Its log ends with:
$failure_log}"
fi
