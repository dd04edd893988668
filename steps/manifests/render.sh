# Inputs: manifest_state members
# Requires: write.sh ../release/release.sh

# Renders static pod manifests from their inputs; see write.sh. Needs it, and release.sh.
# For the holder of the host's lock. It is in memory, because manifests hold the proxy's URL.
rendered=/run/quorate-manifests

# copy_declared_settings DIRECTORY: pulumi up writes them on all control planes at once, before any has tried them.
copy_declared_settings() {
    mkdir -p "$1/patches" && cp /etc/kubernetes/quorate/cluster.yaml "$1" || return
    [ ! -d /etc/kubernetes/patches ] || cp -rL /etc/kubernetes/patches/. "$1/patches" || return
    if [ -e /var/lib/quorate/proxy ]; then cat /var/lib/quorate/proxy; fi >"$1/proxy"
}

has_accepted_settings() { [ -e "$manifest_state/settings.tar" ]; }

# accept_settings DIRECTORY: of a rendering. An archive is replaced atomically. The user's own patches are read where they are.
accept_settings() {
    write_output "$manifest_state/settings.tar" archive_settings "$1/settings"
}
archive_settings() (
    cd "$1" && shopt -s nullglob && timeout 30 tar --create --mtime=@0 cluster.yaml proxy patches/*[a-z]0+strategic.yaml
)

# render_manifests DIRECTORY SETTINGS RELEASE KUBEADM [PHASE...]: SETTINGS is `declared` or `accepted`, which are the declared ones on a
# host that has none yet. RELEASE is a file. A phase is `control-plane all`, the default, or `etcd local`, which needs $members.
render_manifests() (
    umask 077
    directory=$1 settings=$1/settings kubeadm_phases=("${@:5}")
    rm -rf "$directory" && copy_declared_settings "$settings" || exit
    if [ "$2" = accepted ] && has_accepted_settings; then timeout 30 tar --extract --touch -f "$manifest_state/settings.tar" -C "$settings" || exit; fi
    with_release "$3" <"$settings/cluster.yaml" | sed "/^patches:/{n;s|directory: .*|directory: $settings/patches|}" >"$settings/config" || exit
    # kubeadm copies these variables into the manifests.
    mapfile -t variables <"$settings/proxy"
    for variable in "${variables[@]}"; do [ -z "$variable" ] || export "${variable?}"; done
    [ ${#kubeadm_phases[@]} -gt 0 ] || kubeadm_phases=("control-plane all")
    for phase in "${kubeadm_phases[@]}"; do
        read -ra words <<<"$phase"
        KUBEADM_INIT_DRYRUN_DIR=$directory timeout 120 "$4" init phase "${words[@]}" --dry-run --config "$settings/config" >/dev/null || exit
    done
    [ ! -e "$directory/kube-apiserver.yaml" ] || write_output "$directory/kube-apiserver.yaml" with_overrides "$directory/kube-apiserver.yaml" || exit
    manager=$directory/kube-controller-manager.yaml
    [[ ! -e $manager || ! -e /etc/kubernetes/pki/signer.pem ]] || write_output "$manager" with_signer "$manager" signer.pem || exit
    # As kubeadm renders it, a member that has lost its disk would bootstrap a cluster of its own (TRAPS 5).
    [ ! -e "$directory/etcd.yaml" ] ||
        sed -i "s|^\( *- --initial-cluster\)=.*|\1=${members-}\n\1-state=existing|" "$directory/etcd.yaml"
)

# render_previous DIRECTORY RELEASE BACKUP: for roll_back_manifests. It renders only if another command has changed its input since the
# backup: a patch of the user's, which is read where it is, may be what has failed.
render_previous() {
    has_accepted_settings && ! inputs_sum | cmp -s - "$3/.inputs" && render_manifests "$1" accepted "$2" kubeadm && return
    rm -rf "$1"
    mkdir -m 0700 "$1"
}
