# Snapshots of this host's etcd member: the program /usr/local/lib/quorate/snapshot, made of this file and those beside it, below
# its settings.
set -uo pipefail
umask 077
export LC_ALL=C
# For stores and webhook; this host's own member is dialled without.
[ ${#proxy[@]} = 0 ] || export "${proxy[@]}"
home=/var/lib/quorate/snapshots
run=/run/quorate-snapshot
own_disk=/var/backups/quorate
staging=$own_disk/.staging
bundle=.tar.zst.age
# The API server's --etcd-prefix.
registry=/registry
# Ends the name of an on-demand snapshot. The retention of quorate 0.1.0 does not match such a name, and leaves it alone.
on_demand=.on-demand
mkdir -p "$run"
# What this process alone writes: its failures, and the last words of programs.
aside=$(mktemp -d "$run/XXXXXX")
trap 'rm -rf "$aside"' EXIT

# fail WHY: notes a reason, and fails; whoever is not concerned goes on.
fail() {
    printf '%s\n' "${1//$'\n'/ }" >>"$aside/failures"
    return 1
}

# digest: the sha256 of standard input. coreutils' own takes five times as long where the processor can do it.
digest() { openssl dgst -sha256 -r | cut -d' ' -f1; }

# phase WHAT [FILE BYTES]: what is going on, for `progress`; the file grows to about so many bytes.
phase() { printf '%s|%s|%s|%s|%s\n' "$1" "${2:-}" "${3:-0}" "$EPOCHSECONDS" "$aside" >"$run/phase"; }

# progress: the phase in words; nothing while nothing goes on.
progress() {
    local what file bytes since whose now
    IFS='|' read -r what file bytes since whose <"$run/phase" || return 0
    # Of a transfer rclone says itself how far it is.
    [ -n "$file" ] && now=$(stat -c %s "$file") || { printf '%s%s\n' "$what" "$(sed -n '$s/.*NOTICE: */: /p' "$whose/said")"; return 0; }
    awk -v what="$what" -v now="$now" -v bytes="$bytes" -v seconds="$((EPOCHSECONDS - since))" 'BEGIN {
        mebi = 1048576
        printf "%s: %.1f of %.1f MiB, %.1f MiB/s\n", what, now / mebi, bytes / mebi, now / mebi / (seconds < 1 ? 1 : seconds)
    }'
} 2>/dev/null

# turn SECONDS: one at a time takes or opens snapshots here. Whoever was killed has left its files.
turn() {
    exec 9>"$run/turn"
    flock -w "$1" 9 || return 1
    # Behind everything else that runs on a control plane.
    renice -n 10 $$ >/dev/null
    ionice -c 2 -n 7 -p $$
    trap 'rm -rf "$staging" "$run/phase" "$aside"' EXIT
    rm -rf "$staging"
}

# stage: the folder for what is in the clear; it goes when this program ends.
stage() { mkdir -p "$staging" || fail "cannot create $staging; check whether the disk is full: df $own_disk"; }

# room BYTES [FOLDER]: etcd and kubelet need what is left of the disk: below 15 % free, pods are evicted.
room() {
    local free whole folder=${2:-$own_disk}
    read -r free whole < <(df --output=avail,size -B1 "$folder" | tail -n 1)
    [ $((free - $1)) -gt $((whole * 15 / 100)) ] ||
        fail "$folder has $((free >> 20)) MiB free; a snapshot needs $(($1 >> 20)) MiB there, and 15 % of the disk must stay free; free up disk space"
}
