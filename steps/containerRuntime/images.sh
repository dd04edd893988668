# Inputs: bundle hosts_directory images optional_images registry
# Requires: ../steps.sh

# Makes sure that the images are on this node. Needs steps.sh.

# has_image REFERENCE [DIGEST]: whether it is here, as this and nothing else.
has_image() {
    limited 60 ctr -n k8s.io images ls "name==$1" | awk -v reference="$1" -v digest="${2:-}" \
        'NR > 1 && $1 == reference && (digest == "" || $3 == digest) { found = 1 } END { exit !found }'
}

import_image() { # import_image NAME REFERENCE
    local archive=$bundle/images/$1.tar expected
    expected=$(awk -v path="images/$1.tar" '$2 == path { print $1 }' "$bundle/SHA256SUMS")
    [ -n "$expected" ] || refuse "$bundle has no images/$1.tar; build the bundle for this configuration with quorate bundle create"
    [ "$(sha256sum <"$archive" | cut -d' ' -f1)" = "$expected" ] ||
        refuse "$archive does not have the sha256 that SHA256SUMS says; copy the bundle again"
    limited 900 ctr -n k8s.io images import --snapshotter overlayfs "$archive"
    has_image "$2" || refuse "$archive does not contain $2; build the bundle for the configured versions"
}

# source_of REFERENCE DIGEST: by digest, which containerd checks.
source_of() {
    local repository=${1%:*} source
    source=${registry:+$registry/${repository#*/}}
    printf '%s' "${source:-$repository}@$2"
}

# with_login FILE COMMAND...: ctr reads a password only from a terminal, unless it is an argument. The terminal's echo is discarded.
with_login() {
    local user password
    IFS=: read -r user _ <"$1"
    password=$(<"$1")
    limited 1800 env SHELL=/bin/bash script --quiet --return --command "exec $(printf '%q ' "${@:2:$#-2}" --user "$user" "${@: -1}") >&5 2>&5" \
        /dev/null 5>&1 >/dev/null <<<"${password#*:}"
}

pull() {
    local transient=' (408|429|5[0-9][0-9]) [A-Z]|toomanyrequests|timeout|EOF|connection (reset|refused)|stream error|short read|server misbehaving'
    local login=$hosts_directory/${1%%/*}/quorate-login run=(limited 1800)
    if [ -e "$login" ] && command -v script >/dev/null; then run=(with_login "$login"); fi
    with_backoff "$transient" "${run[@]}" ctr -n k8s.io images pull --hosts-dir "$hosts_directory" --snapshotter overlayfs "$1"
}

# pull_image REFERENCE DIGEST: it then gets the name that manifests use.
pull_image() {
    local source
    source=$(source_of "$@")
    pull "$source"
    limited 60 ctr -n k8s.io images tag --force "$source" "$1"
    has_image "$1" "$2" || refuse "$source was pulled, but $1 is another image; see: ctr -n k8s.io images ls name==$1"
}

# is_offered NAME REFERENCE DIGEST: whether the bundle or the mirror has it.
is_offered() {
    local said
    if [ -n "$bundle" ]; then
        grep -q " images/$1.tar$" "$bundle/SHA256SUMS"
    else
        # Any other failure is that of the pull that follows.
        said=$(pull "$(source_of "$2" "$3")" 2>&1) || [[ $said != *": not found" ]]
    fi
}

# pin REFERENCE: keeps kubelet from deleting it when the disk is full and nobody uses it; a bundle's cannot be had again, and a
# staged release's must be there for the upgrade.
pin() {
    limited 60 ctr -n k8s.io images ls "name==$1" | grep -qF "$pinned" ||
        limited 60 ctr -n k8s.io images label "$1" "$pinned" >/dev/null
}
pinned=io.cri-containerd.pinned=pinned

for item in "${images[@]}"; do
    read -r name reference digest <<<"$item"
    if ! has_image "$reference" "$digest"; then
        # The add-ons' step reports it.
        [[ " ${optional_images[*]} " != *" $name "* ]] || is_offered "$name" "$reference" "$digest" || continue
        changed "image $reference"
        if [ -n "$bundle" ]; then import_image "$name" "$reference"; else pull_image "$reference" "$digest"; fi
    fi
    pin "$reference"
done
