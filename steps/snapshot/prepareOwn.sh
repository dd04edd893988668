# prepare ARGUMENTS RUN TOKEN MEMBERS BUMP [other]: opens a snapshot as `unpack` does and makes data for this host's member of it, beside its
# own, for a cluster of its own: whoever is left of the old one cannot speak with it. Its revision goes on far above the old one's, and
# everything older counts as compacted, so that whoever watches lists anew (etcd.io/docs/v3.6/op-guide/recovery). With `other` it is another
# cluster's, and the encryption configuration that API servers need for it is made as well. Done already, it does nothing.
prepare() {
    local made=$data/restored-$7 part=$data/.restored-$7 said
    [ ! -d "$made" ] && [ ! -d "$data/before-$7" ] || return 0
    mkdir -p "$data" && turn 3600 && unpack "$@" && inspect_keys "${11:-}" && room $(($3 * 2)) "$data" || return
    phase "preparing the etcd data directory"
    rm -rf "$part"
    said=$(timeout 3600 etcdutl snapshot restore "$opened/etcd.db" --data-dir "$part" --bump-revision "${10}" --mark-compacted \
        --name "$host" --initial-cluster "$9" --initial-cluster-token "$8" --initial-advertise-peer-urls "$(peer_of "$9")" 2>&1) ||
        { rm -rf "$part"; fail "etcdutl cannot restore the snapshot: $(tail -n 1 <<<"$said")"; return 1; }
    [ ! -e "$opened/encryption.yaml" ] || cp "$opened/encryption.yaml" "$part" || { rm -rf "$part"; fail "cannot write the encryption keys to $data"; return 1; }
    sync -f "$part" && mv "$part" "$made" && printf 'sha256 %s\n' "$database_sha256"
}
