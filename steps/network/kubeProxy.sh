# Inputs: has_kube_proxy has_kube_proxy_fields image_field kube_proxy_digest kube_proxy_manifest kube_proxy_objects
# Inputs: owned
# Requires: addonChanges.sh applyObjects.sh ../release/inSystem.sh ../release/rolloutCanary.sh ../retry.sh ../steps.sh

# Applies kubeProxy.extraConfig to kubeadm's objects. A cluster that never had a field keeps kubeadm's configuration. Needs
# addonChanges.sh.
#
# A running kube-proxy does not reload its file, and its rules outlive it. So the ConfigMap changes first, one pod is replaced to try
# it, and only then does the digest in the pod template replace the others. That digest is also the baseline for edits by hand.

# The ConfigMap to roll back to. It exists while a change is in progress, or was interrupted.
kube_proxy_previous=$kube_proxy_manifest.previous

apply_kube_proxy() { wait_for 120 "kube-proxy's configuration to be applied" kubectl apply "${owned[@]}" -f "$1"; }

# replace_kube_proxy NODE
replace_kube_proxy() {
    retry 120 1 in_system delete pods -l k8s-app=kube-proxy --field-selector "spec.nodeName=$1" --grace-period=5 --timeout=20s --ignore-not-found
}

# try_kube_proxy IMAGE: the new configuration on this node; rolls back and refuses if it does not work.
try_kube_proxy() {
    local node pod said lacking="its pod could not be deleted"
    node=$(sed -n 's/^host=//p' /var/lib/quorate/owner)
    pod=$(in_system get pods -l k8s-app=kube-proxy --field-selector "spec.nodeName=$node" -o name) || pod=unknown
    select_objects <(printf %s "$kube_proxy_objects") only ConfigMap/kube-proxy >/run/quorate-kube-proxy.yaml
    apply_kube_proxy /run/quorate-kube-proxy.yaml
    rm /run/quorate-kube-proxy.yaml
    if replace_kube_proxy "$node" && retry 120 1 prints_nothing advance_canary kube-proxy "$1" "$node" "$pod"; then return; fi
    said=$(tail -qn 1 /var/log/pods/kube-system_kube-proxy-*/kube-proxy/*.log 2>/dev/null | tail -n 1 | cut -d' ' -f4- | cut -c1-400) || :
    apply_kube_proxy "$kube_proxy_previous"
    replace_kube_proxy "$node"
    rm "$kube_proxy_previous"
    refuse "kube-proxy does not work on $node with the new configuration, which was rolled back. Correct kubeProxy.extraConfig and run pulumi up again. Last seen: ${lacking//$'\n'/; }${said:+; its log ends with: $said}"
}

# keep_kube_proxy CONFIGURATION: for a rollback.
keep_kube_proxy() {
    (umask 077; in_system create configmap kube-proxy --from-literal "config.conf=$1"$'\n' --dry-run=client -o yaml >"$kube_proxy_previous.new")
    sync -d "$kube_proxy_previous.new"
    mv -f "$kube_proxy_previous"{.new,}
}

configure_kube_proxy() {
    local found image baseline_digest live digest
    found=$(live_field daemonset/kube-proxy "$image_field {.spec.template.metadata.annotations.quorate\.dev/config}")
    read -r image baseline_digest <<<"$found"
    if [[ -z $image || ($has_kube_proxy_fields == false && -z $baseline_digest && ! -e $kube_proxy_previous) ]]; then
        [ "$has_kube_proxy_fields" = false ] || refuse "the DaemonSet kube-system/kube-proxy was deleted; remove kubeProxy.extraConfig"
        rm -f "$kube_proxy_manifest" "$kube_proxy_previous"
        return
    fi
    declares objects "$kube_proxy_manifest"
    live=$(live_field configmap/kube-proxy '{.data.config\.conf}')
    digest=$(sha256sum <<<"$live" | cut -d' ' -f1)
    if [ ! -e "$kube_proxy_previous" ]; then
        if [[ $baseline_digest == "$kube_proxy_digest" ]] && { [ "$digest" = "$baseline_digest" ] || keeps_edits; }; then
            [ "$digest" = "$baseline_digest" ] || keep_edit ConfigMap/kube-proxy
            printf %s "$kube_proxy_objects" | put_file 0600 "$kube_proxy_manifest"
            return
        fi
        keep_kube_proxy "$live"
        # Without a baseline, an edit cannot be told from what kubeadm wrote.
        if [ -z "$baseline_digest" ]; then
            copy_to_edits "$kube_proxy_previous" /ConfigMap/kube-proxy.yaml
        elif [ "$digest" != "$baseline_digest" ]; then
            save_edit ConfigMap/kube-proxy "$kube_proxy_previous" /ConfigMap/kube-proxy.yaml
        fi
    fi
    changed "kube-proxy's configuration"
    try_kube_proxy "$image"
    printf %s "$kube_proxy_objects" | put_file 0600 "$kube_proxy_manifest"
    apply_kube_proxy "$kube_proxy_manifest"
    # The pod template has not changed, but pods may have started with the edit.
    [ "$baseline_digest" != "$kube_proxy_digest" ] || retry 120 1 in_system rollout restart daemonset/kube-proxy
    rm "$kube_proxy_previous"
}

# kubeadm's DaemonSet replaces one pod at a time. Another limit is an operator's choice, and stays. The patch restarts no pod.
widen_kube_proxy_rollouts() {
    local limit
    limit=$(live_field daemonset/kube-proxy '{.spec.updateStrategy.rollingUpdate.maxUnavailable}')
    [ "$limit" != 1 ] ||
        retry 120 1 in_system patch daemonset/kube-proxy -p '{"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":"10%"}}}}' >/dev/null
}

[ "$has_kube_proxy" = false ] || widen_kube_proxy_rollouts
[ "$has_kube_proxy" = false ] || configure_kube_proxy
