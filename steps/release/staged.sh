# Inputs: phases staged_directory
# Requires: ../manifests/render.sh

# What is staged on a host, and the static pod manifests that it would produce. Needs release.sh and render.sh.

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

# render_staged DIRECTORY: the manifests of $phases, by the next kubeadm.
render_staged() { render_manifests "$1" accepted "$staged_directory/release" "$(next_binary kubeadm)" "${phases[@]}"; }
