# Inputs: active_release release staged_directory staged_keys
# Requires: install.sh ../steps.sh

# Decides whether binaries are installed, or staged for `quorate upgrade`. Needs steps.sh and release.sh; follows install.sh.
declared() { printf '%s\n' "${release[@]}"; }
staged_part() { grep -E "^($staged_keys)="; }

is_staging=false
if [ -e "$active_release" ]; then
    format=$(sed -n 's/^format=//p' "$active_release")
    [ "format=${format:-1}" = "${release[0]}" ] ||
        refuse "$active_release has format $format, which this quorate cannot read: a newer quorate wrote it; use that version or a later one"
    if [ -e /etc/kubernetes/kubelet.conf ] || [ -e /etc/kubernetes/quorate/member ]; then
        [ "$(staged_part <"$active_release")" = "$(declared | staged_part)" ] || is_staging=true
    fi
fi

remove_staged() {
    rm -f "$staged_directory/release"
    rm -rf "$staged_directory"
}

# A release is assembled here, and replaces the staged one only when it is complete.
assembled=$staged_directory.part
rm -rf "$assembled"

if $is_staging; then
    mkdir -p "$assembled/files"
    : >"$assembled/SHA256SUMS"
    install_program() {
        remember_file "$2"
        install -D -m 0755 "$1" "$assembled/files$2" ||
            refuse "could not stage $2; check whether the disk is full: df $assembled"
        printf '%s  %s\n' "$(sha256_of "$1")" "files$2" >>"$assembled/SHA256SUMS"
    }
# A release that has just been activated stays staged: its upgrade may still be rolled back and repeated.
elif [ -d "$staged_directory" ] && ! declared | cmp -s - "$staged_directory/release"; then
    changed "staged release removed"
    remove_staged
fi

# stage_text PATH TEXT: adds a changed file to a release that is staged. Otherwise, writing it is another step's job.
# shellcheck disable=SC2317 # only etcd hosts have such a file
stage_text() {
    $is_staging && ! printf '%s' "$2" | cmp -s - "$1" || return 0
    printf '%s' "$2" >"$assembled/text"
    install_program "$assembled/text" "$1"
    chmod 0644 "$assembled/files$1"
    rm "$assembled/text"
}

# record_release: follows the last binary.
record_release() {
    if ! $is_staging; then
        declared | put_file 0644 "$active_release"
        return
    fi
    declared >"$assembled/release"
    if diff -rq "$assembled" "$staged_directory" >/dev/null 2>&1; then
        rm -rf "$assembled"
        return
    fi
    changed "release staged"
    limited 600 sync -f "$assembled"
    remove_staged
    mv "$assembled" "$staged_directory"
    sync -d "${staged_directory%/*}"
}
