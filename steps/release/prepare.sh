# Inputs: active_release backup control_plane images kubelet_phases manifests phases release rendered run
# Inputs: staged_directory
# Includes: ../manifests/write.sh ../manifests/render.sh ../manifests/copies.sh backup.sh staged.sh switch.sh
# Requires: ../steps.sh

# Backs up what the activation replaces, checks that the manifests render, and writes the kubelet's configuration, which kubelet reads only at
# startup. Nothing restarts. Needs the API, staged.sh and switch.sh.
if is_prepared; then exit 0; fi
printf '%s\n' "${release[@]}" | cmp -s - "$staged_directory/release" || { echo "the release of this run is not staged" >&2; exit 1; }
damaged=$(damaged_files)
[ -z "$damaged" ] || { echo "damaged: $damaged" >&2; exit 1; }
for image in "${images[@]}"; do
    [ -n "$(timeout 60 ctr -n k8s.io images ls -q "name==$image")" ] || { echo "the image $image is missing" >&2; exit 1; }
done

if ! has_backup; then
    rm -f "$backup/run"
    rm -rf "$backup"
    mkdir -m 0700 "$backup" "$backup/files"
    : >"$backup/absent"
    mapfile -t binaries < <(find "$staged_directory/files" -type f -printf '/%P\n')
    for file in "${binaries[@]}" /var/lib/kubelet/{config.yaml,instance-config.yaml,kubeadm-flags.env} /etc/kubernetes/kubelet.conf; do
        [ -e "$file" ] || { echo "$file" >>"$backup/absent"; continue; }
        mkdir -p "$backup/files${file%/*}"
        cp -p "$file" "$backup/files$file"
    done
    back_up_manifests "$backup/files$manifests" etcd "${control_plane[@]}"
    cp -p "$active_release" "$backup/release"
    timeout 300 sync -f "$backup"
    echo "$run" >"$backup/run"
    sync -d "$backup/run"
fi

[ ${#phases[@]} = 0 ] || render_staged "$rendered"
rm -rf "$rendered"
# post-upgrade removes the flags that the next kubelet no longer has.
for phase in "${kubelet_phases[@]}"; do timeout 120 "$(next_binary kubeadm)" upgrade node phase "$phase" >/dev/null; done
# Nothing records what kubeadm wrote there last, but another version only adds lines, and other settings change only their own.
config=/var/lib/kubelet/config.yaml
own_lines='^(failCgroupV1|shutdownGracePeriod\w*|  (cpu|memory|ephemeral-storage|pid)):'
! grep -qxF "$(grep ^kubeletSettings= "$backup/release")" "$staged_directory/release" || own_lines='^$'
if [ -e "$backup/files$config" ] && grep -qvE "$own_lines" <(grep -vxFf $config "$backup/files$config"); then
    save_edit $config "$backup/files$config" $config "may have been"
fi
[ ${#kubelet_phases[@]} = 0 ] || timeout 300 sync -f /var/lib/kubelet
timeout 300 sync -f "$backup"
touch "$backup/prepared"
sync -d "$backup"
