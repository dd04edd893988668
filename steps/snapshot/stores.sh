# Where snapshots lie: in every store, or in a folder of this host when there is none. A snapshot is NAME.tar.zst.age, and its manifest
# NAME.json, which comes last: a name without it is none.
places=("${stores[@]}")
[ ${#stores[@]} -gt 0 ] || places=("own disk")

# folder_of STORE: as rclone calls it.
folder_of() {
    local index
    for index in "${!stores[@]}"; do [ "${stores[index]}" != "$1" ] || printf '%s:%s' "$1" "${folders[index]}"; done
}

# is_sftp STORE: its folder is an absolute path, and not a bucket.
is_sftp() { [[ $(folder_of "$1") == *:/* ]]; }

# client SECONDS ARGUMENTS... STORE:PATH: rclone with the stores' credentials.
client() {
    local target=${!#} status
    run_rclone "${target%%:*}" "$@" && return
    status=$?
    if grep -q 'unknown flag: --sftp-known-hosts-file' "$aside/said"; then
        echo "this rclone does not verify the host key of an SFTP store; install rclone 1.54 or newer from rclone.org/downloads" >"$aside/said"
        return 126
    fi
    grep -q 'knownhosts: key mismatch' "$aside/said" || return $status
    learn_host_keys "${target%%:*}" && run_rclone "${target%%:*}" "$@"
}

# run_rclone STORE SECONDS ARGUMENTS...: without rclone's own checksums. It takes an ETag for an MD5 sum, which it is not in a bucket that is
# encrypted with KMS, and `deliver` reads every upload back anyway.
run_rclone() {
    local known_hosts options=()
    if is_sftp "$1"; then
        known_hosts=$(learned_host_keys "$1") && [ -e "$known_hosts" ] || known_hosts=$home/known_hosts
        # An rclone that ignores this setting in its configuration rejects the flag, before it connects.
        options=(--sftp-known-hosts-file "$known_hosts")
    elif [[ " ${stores_with_ca[*]} " == *" $1 "* ]]; then
        options=(--ca-cert "$home/ca-$1.crt")
    fi
    timeout --kill-after=10 "$2" rclone --config "$home/stores.conf" --contimeout 15s --timeout 60s --retries 1 --low-level-retries 2 \
        --ignore-checksum --stats 1s --stats-one-line --stats-log-level NOTICE "${options[@]}" "${@:3}" 2>"$aside/said"
}

# why: what a program has said last, on one line and without rclone's time; one message of rclone's may have several lines.
why() {
    awk 'sub(/^[0-9]+\/[0-9]+\/[0-9]+ [0-9:]+ /, "") { said = "" } { said = said " " $0 } END { $0 = said; $1 = $1; print }' "$aside/said"
}

# files_in STORE: a line for each, SIZE NAME.
files_in() {
    local status=0
    if [ ${#stores[@]} = 0 ]; then
        [ ! -d "$own_disk" ] || find "$own_disk" -maxdepth 1 -type f -printf '%s %f\n'
        return
    fi
    client 60 lsf --files-only --format sp --separator ' ' "$(folder_of "$1")" || status=$?
    is_missing $status || return $status
    # The first upload creates a directory, but never a bucket.
    ! is_sftp "$1" || return 0
    echo "the bucket $(folder_of "$1" | cut -d: -f2) does not exist; create it, or correct its name in snapshots.stores" >"$aside/said"
    return 1
}

# manifests_in STORE CLUSTER: what is in those of clusters with this name.
manifests_in() {
    local status=0
    if [ ${#stores[@]} = 0 ]; then
        cat "$own_disk/$2"-*.json 2>/dev/null || true
        return
    fi
    client 60 cat --include "/$2-*.json" "$(folder_of "$1")" || status=$?
    is_missing $status || return $status
}

# names_with ENDING: this cluster's, out of such lines.
names_with() { sed -n "s/^[0-9]* \($series-[0-9T]*Z-[a-z0-9-]*\(\\$on_demand\)\?\)${1//./\\.}\$/\1/p" | sort; }

# whole_in STORE: this cluster's snapshots, the oldest first.
whole_in() {
    local files
    files=$(files_in "$1") && whole_among "$files"
}

# whole_among FILES: the same for the lines of `files_in`.
whole_among() { comm -12 <(names_with .json <<<"$1") <(names_with "$bundle" <<<"$1"); }

# may_retry STATUS FAILURES: pauses before another attempt at a transfer. Fails after the third in a row, for a missing file, and after a timeout.
may_retry() { [ "$2" -lt 3 ] && [ "$1" -lt 124 ] && ! is_missing "$1" && sleep 2; }

# content STORE FILE [OFFSET BYTES]: what is in it, or that part. A read that is interrupted resumes where it stopped.
content() {
    local offset=${3:-0} left=${4:--1} failures=0 statuses copied
    if [ ${#stores[@]} = 0 ]; then
        cat "$own_disk/$2"
        return
    fi
    while :; do
        client 10800 cat --offset "$offset" --count "$left" "$(folder_of "$1")/$2" | dd bs=1M 2>"$aside/copied"
        statuses=("${PIPESTATUS[@]}")
        [ "${statuses[1]}" = 0 ] || return 1
        copied=$(sed -n 's/^\([0-9]*\) byte.*/\1/p' "$aside/copied")
        [ "${statuses[0]}" != 0 ] && [ "$copied" != "$left" ] || return 0
        offset=$((offset + copied)) left=$((left < 0 ? left : left - copied)) failures=$((copied > 0 ? 1 : failures + 1))
        may_retry "${statuses[0]}" $failures || return 1
    done
}

# bring STORE FILE: there whole under its name, or not at all.
bring() {
    local failures=0
    if [ ${#stores[@]} = 0 ]; then
        sync -d "$2" && mv -f "$2" "$own_disk/${2##*/}"
        return
    fi
    until upload "$@"; do may_retry $? $((++failures)) || return 1; done
}

# upload STORE FILE: one attempt. S3 is atomic by itself. Clusters may share a directory and have hosts of the same name.
upload() {
    local folder part=.$series-$host.part
    folder=$(folder_of "$1")
    if is_sftp "$1"; then
        client 10800 copyto "$2" "$folder/$part" && client 60 moveto "$folder/$part" "$folder/${2##*/}"
    else
        client 10800 copyto "$2" "$folder/${2##*/}"
    fi
}

# drop STORE FILES: what is gone already has been dropped by another host. Before 1.62, rclone has no exit status for that.
drop() {
    local file files said
    for file in "${@:2}"; do
        if [ ${#stores[@]} = 0 ]; then rm -f "$own_disk/$file" || return; continue; fi
        client 60 deletefile "$(folder_of "$1")/$file" && continue
        said=$(<"$aside/said")
        files=$(files_in "$1") && [[ $files$'\n' != *" $file"$'\n'* ]] && continue
        printf '%s\n' "$said" >"$aside/said"
        return 1
    done
}

# is_missing STATUS: rclone's for a folder or a file that is not there.
is_missing() { [ "$1" = 3 ] || [ "$1" = 4 ]; }

# permission_hint: before 1.61, rclone sends an ACL with every upload, and cannot be told not to.
permission_hint() {
    ! grep -qs AccessDenied "$aside/said" || echo "; the access key needs s3:PutObject, and with rclone before 1.61 also s3:PutObjectAcl"
}

# deliver STORE: the snapshot that `take` has made, proved by reading it back.
deliver() {
    local given
    phase "uploading to $1"
    bring "$1" "$staging/$name$bundle" || { fail "$1 did not accept the snapshot: $(why)$(permission_hint)"; return 1; }
    phase "verifying the upload to $1"
    # It may be good, so it stays. Without a manifest it counts as no snapshot, and is pruned after a day.
    given=$(content "$1" "$name$bundle" | digest) || { fail "$1 accepted the snapshot, but it could not be read back: $(why)"; return 1; }
    if [ "$given" != "$sha256" ]; then
        drop "$1" "$name$bundle"
        fail "$1 returned a file that differs from the upload (sha256 $given, expected $sha256); check its disks"
        return 1
    fi
    bring "$1" "$staging/$name.json" || fail "$1 did not accept the manifest: $(why)"
}
