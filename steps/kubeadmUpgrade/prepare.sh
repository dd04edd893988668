# Inputs: backup comment kubeadm kubelet_server manifest_count run value version
# Includes: kubeadm.sh kubeletFlags.sh
# Requires: ../release/backup.sh

# Writes a node's next files to $backup/next, and copies the ones that they replace to $backup/files. Nothing that runs reads either.
# Standard input has kubeadm's configuration in base64, then `PATH SHA256 BASE64` for each manifest. Needs backup.sh, kubeadm.sh
# and kubeletFlags.sh.
! is_prepared || exit 0
install -d -m 0700 "${backup%/*}" "$backup"
rm -rf "$backup"/{files,next,activated,renewed}
mkdir "$backup"/{files,next}

# next_file PATH: copies the file to both directories, and prints the path of its next version. A symbolic link stays one.
next_file() {
    local path
    path=$(realpath -e "$1") && cp -p --parents "$path" "$backup/files" && cp -p --parents "$path" "$backup/next" && echo "$backup/next$path"
}

read -r content
base64 -d <<<"$content" >"$backup/kubeadm.yaml"
for ((count = 0; count < manifest_count; count++)); do
    read -r path sum content
    next=$(next_file "$path")
    [ "$(sha256sum <"$next")" = "$sum  -" ] || { echo "$path has just been edited" >&2; exit 1; }
    base64 -d <<<"$content" >"$next"
done

if [ -n "$kubelet_server" ]; then
    next=$(next_file /etc/kubernetes/kubelet.conf)
    sed -i "s|^\( *server:\).*|\1 $kubelet_server|" "$next"
fi

# These phases remove flags that the next kubelet rejects. They also overwrite config.yaml, fail on a comment, and drop or garble flags
# without a value. So they get temporary files, and only show which flags to remove.
flags=$(next_file /var/lib/kubelet/kubeadm-flags.env)
mapfile -t words < <(grep -v "$comment" "$flags" | grep -oE -e "--[a-z0-9_-]+$value" | sed -E 's/ +/=/')
echo "KUBELET_KUBEADM_ARGS=\"${words[*]}\"" >"$backup/migrated"
cp /var/lib/kubelet/config.yaml "$backup/discarded"
migrate_flags() {
    mount --bind "$1" /var/lib/kubelet/kubeadm-flags.env && mount --bind "$2" /var/lib/kubelet/config.yaml &&
        run_kubeadm upgrade node phase kubelet-config && run_kubeadm upgrade node phase post-upgrade
}
unshare --mount --propagation slave bash -c "$(declare -p kubeadm; declare -f run_kubeadm migrate_flags); migrate_flags \"\$@\"" - "$backup/migrated" "$backup/discarded" >/dev/null
removed=()
for flag in "${words[@]%%=*}"; do grep -qF -e "$flag=" "$backup/migrated" || removed+=("$flag"); done
for flag in "${removed[@]}"; do remove_flag "$flags" "$flag"; done
rm "$backup"/{migrated,discarded}
# From 1.34, kubeadm turns this flag into a field.
if [[ ${removed[*]} == *--container-runtime-endpoint* ]]; then
    next=$(next_file /var/lib/kubelet/config.yaml)
    grep -v '^containerRuntimeEndpoint:' /var/lib/kubelet/config.yaml | cat - /var/lib/kubelet/instance-config.yaml >"$next"
fi

echo "$version" >"$backup/version"
echo "$run" >"$backup/run"
timeout 300 sync -f "$backup"
touch "$backup/prepared"
sync -f "$backup"
