# Inputs: active_release restarts
# Requires: backup.sh release.sh

# What preparing, activating and rolling back a release share. Needs release.sh and backup.sh.
set -euo pipefail
# `run` names the run that made it, `release` and `files/` are what the host had before, and `absent` lists what it lacked.
# `manifests/` exists once manifests may have been installed.
backup=/usr/local/lib/quorate/previous

# switch_to RELEASE: makes it the active one. These files are edited, not restored, because `pulumi up` owns the rest of their text.
switch_to() {
    local file
    for file in /etc/containerd/config.toml /etc/kubernetes/quorate/{cluster,etcd,addons}.yaml; do
        [ -e "$file" ] || continue
        with_release "$1" <"$file" >"$backup/edited"
        chmod --reference="$file" "$backup/edited"
        replace "$backup/edited" "$file"
    done
    replace "$1" "$active_release"
    timeout 300 sync -f /etc/kubernetes /usr/local/bin "$active_release"
    # At once: a new shim starts no container under an old daemon.
    [[ " ${restarts[*]} " != *" containerd "* ]] || timeout 120 systemctl restart containerd
}
