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

# A release that has just been activated stays staged: its upgrade may still be rolled back and repeated.
if [ -d "$staged_directory" ] && { $is_staging || ! declared | cmp -s - "$staged_directory/release"; }; then
    changed "staged release removed"
    rm -f "$staged_directory/release"
    rm -rf "$staged_directory"
fi

if $is_staging; then
    changed "release staged"
    mkdir -p "$staged_directory/files"
    install_program() {
        remember_file "$2"
        install -D -m 0755 "$1" "$staged_directory/files$2" ||
            refuse "could not stage $2; check whether the disk is full: df $staged_directory"
        printf '%s  %s\n' "$(sha256_of "$1")" "files$2" >>"$staged_directory/SHA256SUMS"
    }
fi

# record_release: follows the last binary.
record_release() {
    if $is_staging; then
        limited 600 sync -f "$staged_directory"
        declared | put_file 0644 "$staged_directory/release"
    else
        declared | put_file 0644 "$active_release"
    fi
}
