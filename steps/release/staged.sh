# What is staged on a host, and the static pod manifests that it would produce. Needs release.sh.

# damaged_files: prints each staged binary that is missing, is not listed, or does not have its checksum.
damaged_files() (
    cd "$staged_directory" || exit
    { cat SHA256SUMS || :; find files -type f -exec sha256sum {} + || :; } 2>/dev/null |
        sort | uniq -u | sed "s|^[^ ]*  |$staged_directory/|" | sort -u
)

# next_binary NAME: the path of the binary that runs after the activation.
next_binary() {
    local file=/usr/local/bin/$1
    [ ! -e "$staged_directory/files$file" ] || file=$staged_directory/files$file
    printf '%s' "$file"
}

# render_manifests DIRECTORY PHASE...: has the next kubeadm write the manifests of `control-plane all` or `etcd local` there.
render_manifests() (
    directory=$1 proxy=()
    shift
    mkdir -p "$directory" || exit
    with_release "$staged_directory/release" </etc/kubernetes/quorate/cluster.yaml >"$directory/cluster" || exit
    # kubeadm copies these variables into the manifests.
    [ ! -e /var/lib/quorate/proxy ] || mapfile -t proxy </var/lib/quorate/proxy
    [ ${#proxy[@]} = 0 ] || export "${proxy[@]}"
    for phase in "$@"; do
        read -ra words <<<"$phase"
        KUBEADM_INIT_DRYRUN_DIR=$directory timeout 120 "$(next_binary kubeadm)" init phase "${words[@]}" --dry-run \
            --config "$directory/cluster" >/dev/null || exit
    done
    # As kubeadm renders it, a member that has lost its disk would bootstrap a cluster of its own (TRAPS 5).
    [ ! -e "$directory/etcd.yaml" ] ||
        sed -i "s|^\( *- --initial-cluster\)=.*|\1=$members\n\1-state=existing|" "$directory/etcd.yaml"
)
