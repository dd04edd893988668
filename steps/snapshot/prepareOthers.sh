# prepare ARGUMENTS RUN [other]: opens a snapshot as `unpack` does, and keeps its database until the restore of that id ends: members have hosts of their
# own, and get it from here. Whoever comes later finds it. With `other`, it also stages the encryption configuration for another cluster's data.
prepare() {
    local kept=/var/lib/quorate/database-$7 keys=/var/lib/quorate/keys-$7
    turn 3600 || { fail "timed out after 1h waiting for another snapshot operation; see: systemctl status quorate-snapshot"; return 1; }
    if [ ! -e "$kept" ]; then
        unpack "$@" && inspect_keys "${8:-}" || return
        { [ -z "${8:-}" ] || { mv "$opened/encryption.yaml" "$keys" && sync -d "$keys"; }; } &&
            mv "$opened/etcd.db" "$kept.part" && sync -d "$kept.part" && mv "$kept.part" "$kept" ||
            { fail "cannot write the database to /var/lib/quorate; check whether the disk is full: df /var/lib/quorate"; return 1; }
    fi
    is_intact "$kept" && printf 'size %s\nsha256 %s\n' "$(stat -c %s "$kept")" "$database_sha256"
}
