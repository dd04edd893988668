# Inputs: kept manifest
# Requires: ../ownServers.sh

# Finds the etcd binary of a stacked control plane, which has one only in a container. It is run as root, so it must never come from a pod
# or from a user's process of the same name. Needs ownServers.sh, $manifest and $kept.

# own_etcd: the process ID of this host's member; fails when it is not running. Users can name cgroups of their own, so the owner counts too.
# shellcheck disable=SC2317 # the snapshot script dispatches by name
own_etcd() {
    local pid
    for pid in $(own_servers etcd); do
        grep -qsE '^Uid:[[:space:]]+0[[:space:]]' "/proc/$pid/status" && echo "$pid" && return
    done
    return 1
}

# copy_etcd_from_image FILE MOUNT_POINT [BINARY]: from the image that the member's manifest names.
# shellcheck disable=SC2317 # the snapshot script dispatches by name
copy_etcd_from_image() {
    local image copied
    image=$(sed -n 's/^ *image: *//p' "${manifest?}" "${kept?}" 2>/dev/null | head -n 1)
    mkdir -p "$2" || return
    # An interrupted attempt may have left it mounted.
    timeout 60 ctr -n k8s.io images unmount --rm "$2" >/dev/null 2>&1
    timeout 60 ctr -n k8s.io images mount "$image" "$2" >/dev/null && cp "$2/usr/local/bin/${3:-etcd}" "$1"
    copied=$?
    timeout 60 ctr -n k8s.io images unmount --rm "$2" >/dev/null
    rmdir "$2"
    [ "$copied" = 0 ] && return
    echo "the etcd binary cannot be copied from the image ${image:-(none)}; see: ctr -n k8s.io images ls" >&2
    return 1
}
