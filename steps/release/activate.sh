# Inputs: backup kept_images kubelet_return kubelet_server phases release rendered staged_directory
# Includes: ../manifests/write.sh ../manifests/render.sh ../manifests/copies.sh backup.sh staged.sh switch.sh
# Includes: kubeletServer.sh

# Puts the prepared release in place, and restarts only containerd. On a control plane, kubelet is stopped. Needs staged.sh,
# switch.sh and kubeletServer.sh.
is_prepared || { echo "this run has not prepared the host" >&2; exit 1; }
printf '%s\n' "${release[@]}" | cmp -s - "$staged_directory/release" || { echo "the release of this run is not staged" >&2; exit 1; }
# The timer would restart the etcd member with its new manifest at a time that no health gate has checked.
timeout 120 systemctl stop "$kubelet_return.timer" 2>/dev/null || :

[ -z "$kubelet_server" ] || set_kubelet_server "$kubelet_server"
# Manifests first: after a power loss, kubelet must not be newer than its API server.
if [ ${#phases[@]} -gt 0 ]; then
    # Rendered now: pulumi up or a recovery may have changed another input since the host was prepared.
    render_staged "$rendered"
    mkdir -p "$backup/manifests"
    sync -d "$backup"
    install_manifests "$rendered"
    rm -rf "$rendered"
fi
replace_all "$staged_directory/files"
switch_to "$staged_directory/release"

# kubelet may garbage-collect the images of releases before the previous one. A failure here is no reason for a rollback.
[ ${#kept_images[@]} -gt 0 ] || exit 0
for image in $(timeout 60 ctr -n k8s.io images ls -q 'labels."io.cri-containerd.pinned"==pinned'); do
    [[ " ${kept_images[*]} " != *" ${image%:*}:"* || " ${kept_images[*]} " == *" $image "* ]] ||
        timeout 60 ctr -n k8s.io images label "$image" io.cri-containerd.pinned= >/dev/null || echo "could not unpin $image" >&2
done
