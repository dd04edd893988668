# Inputs: active_release address addresses configuration control_plane failed failure_log is_external kubernetes
# Inputs: manifest_state manifests name other_servers private rendered restart_anyway settling
# Requires: declaredSettings.sh member.sh membership.sh secrets.sh servingCertificate.sh ../manifests/apply.sh
# Requires: ../manifests/leadership.sh ../manifests/render.sh ../manifests/write.sh ../release/release.sh ../retry.sh
# Requires: ../steps.sh

# Applies changed settings to a control plane's static pods, and rolls them back if one does not come up. Part of member.sh; needs apply.sh
# and leadership.sh.

read_recorded() {
    as_admin kubectl --namespace kube-system get configmap kubeadm-config --ignore-not-found -o 'jsonpath={.data.ClusterConfiguration}' | recorded_release | keep recorded
}

# Only `quorate upgrade` changes the versions in it, once all control planes run them.
upload_configuration() {
    local file=$kubernetes/quorate/cluster.yaml
    if [ -e "$kubernetes/quorate/formed" ]; then
        wait_for 60 "the cluster to report its versions" read_recorded
        with_release "$private/recorded" <"$file" | keep upload.yaml
        file=$private/upload.yaml
    fi
    limited 120 kubeadm init phase upload-config all --config "$file"
}

# A setting can leave the server ready, and lock everybody out.
admits_admin() { [ ! -e "$kubernetes/quorate/formed" ] || as_admin kubectl --server "https://$address:6443" get --raw /api/v1/namespaces/kube-system; }
api_check=admits_admin

# is_dispensable: another API server is ready, or this one is not.
is_dispensable() {
    local other
    for other in "${other_servers[@]}"; do ! api_ready "$other" || return 0; done
    ! local_api_ready
}

# A control plane that has only just joined serves nobody yet, and those that follow it have not joined.
refuse_last_server() {
    [[ -e $kubernetes/quorate/formed && ${#other_servers[@]} -gt 0 ]] || return 0
    if is_overridden || is_pending "control plane joined"; then return; fi
    retry "$settling" 1 is_dispensable ||
        refuse "this is the only API server that is ready, so its settings were not applied; bring back one of ${other_servers[*]} first. If this change is the repair, accept an API outage: run \`touch $restart_anyway\` on $name, then pulumi up again"
}

# After a recovery, a configured host becomes an endpoint again only once the recovered cluster lists its member: the lost members may
# boot, and form the previous cluster.
widen_etcd_override() {
    local override listed each urls=()
    override=$(etcd_override)
    [ -n "$override" ] || return 0
    [ "$is_external" = true ] || return 0
    listed=$(etcdctl_at "$override" member list) || listed=
    for each in "${addresses[@]}"; do
        [[ ,$override, != *",https://$each:2379,"* && $listed != *" https://$each:2379, false"* ]] || urls+=("https://$each:2379")
    done
    if [ ${#urls[@]} = ${#addresses[@]} ]; then
        lifts_override=true
    else
        warn "its API server uses only ${#urls[@]} of ${#addresses[@]} etcd hosts: the others are not members since a recovery; run quorate etcd replace for them"
    fi
    [ ${#urls[@]} = 0 ] || override=$(IFS=,; echo "${urls[*]}")
    write_output "$manifest_state/etcd-servers" echo "$override"
}

# Before the cluster is formed, admin.conf has no permissions, and there is no working instance to protect.
verify_changed_leaders() {
    local component written=() why
    [ -e "$kubernetes/quorate/formed" ] || return 0
    for component in kube-controller-manager kube-scheduler; do ! was_written "$component" || written+=("$component"); done
    why=$(verify_leaders "${written[@]}") && return
    revert_manifests
    refuse "the new settings failed on the leader, so this control plane was rolled back; correct the configuration and run pulumi up again. $why"
}

apply_settings() {
    local lifts_override=false
    widen_etcd_override
    render_declared
    ! is_replaced kube-apiserver "$rendered/kube-apiserver.yaml" || refuse_last_server
    apply_manifests
    if [ -n "$failed" ]; then
        revert_manifests
        refuse "$failed did not become healthy with the new settings, so this control plane was rolled back; correct the configuration and run pulumi up again${failure_log:+. Its log ends with:
$failure_log}"
    fi
    verify_changed_leaders
    accept_settings "$rendered"
    ! $lifts_override || rm "$manifest_state/etcd-servers"
    renew_serving_certificate
    wait_for 180 "this API server to be ready" local_api_ready
    # What joins and upgrades read; equal on all control planes.
    upload_configuration
    printf '%s\n' "$configuration" >"$kubernetes/quorate/applied"
    end_applying
}

# Records what the running components were rendered from, and changes no manifest. etcd's settings may be staged: then its rendering stays
# unknown until the upgrade.
adopt_manifests() {
    local component
    [[ -e $manifests/etcd.yaml && ! -e $manifest_state/etcd.yaml ]] || ! has_accepted_settings || return 0
    render_declared
    if ! has_accepted_settings; then
        for component in "${control_plane[@]}"; do write_output "$manifest_state/$component.yaml" cat "$rendered/$component.yaml"; done
        accept_settings "$rendered"
    fi
    if [[ -e $manifests/etcd.yaml && ! -e $manifest_state/etcd.yaml ]]; then
        render_manifests "$rendered" declared "$active_release" kubeadm "etcd local"
        ! same_manifest "$rendered/etcd.yaml" "$manifests/etcd.yaml" || write_output "$manifest_state/etcd.yaml" cat "$manifests/etcd.yaml"
    fi
    rm -rf "$rendered"
}
