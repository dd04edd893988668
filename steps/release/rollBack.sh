# Restores what this run has replaced. etcd's data is never copied. Needs switch.sh and endServers.sh.
has_backup || exit 0
rm -f "$backup/prepared"
if [[ " ${restarts[*]} " == *" control-plane "* ]]; then
    timeout 120 systemctl stop kubelet
    # kubelet deletes the logs of the static pods that it replaces.
    install -d -m 0700 /var/log/quorate/rolled-back || :
    cp -r /var/log/pods/kube-system_{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}-* /var/log/quorate/rolled-back 2>/dev/null || :
    # They serve nobody, and must not answer the readiness check of their successors.
    end_servers 'kube-apiserver|kube-controller-manager|kube-scheduler' 5 || exit 1
fi
# Manifests last: after a power loss, kubelet must not be newer than its API server.
replace_all "$backup/files" ! -path '*/manifests/*'
if [ -e "$backup/manifests" ]; then
    render_previous "$rendered" "$backup/release" "$backup/files$manifests"
    roll_back_manifests "$backup/files$manifests" "$rendered"
    rm -rf "$rendered"
fi
sed '\|/manifests/|d' "$backup/absent" | xargs -r rm -f
switch_to "$backup/release"
# The last call of a rollback restarts nothing. Afterwards `pulumi up` may change the host, so a resumed run needs a new backup.
[ ${#restarts[@]} -gt 0 ] || rm -f "$backup/run"
