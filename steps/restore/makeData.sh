# Makes data for this host's member of the snapshot's database that lies beside its own, which stays as it is: for a new cluster, with revisions
# far above the old one's, as steps/snapshot/prepareOwn.sh does. Done already, it does nothing.
made=$data/restored-$run
if [ ! -d "$made" ] && [ ! -d "$data/before-$run" ]; then
    rm -rf "$work/restored"
    found=$(head -c -32 "$work/etcd.db" | sha256sum | cut -d' ' -f1)
    [ "$found" = "$sha256" ] || { echo "the copied database has sha256 $found, expected $sha256; rerun the command" >&2; exit 1; }
    said=$(timeout 3600 etcdutl snapshot restore "$work/etcd.db" --data-dir "$work/restored" --bump-revision "$bump" --mark-compacted --name "$name" \
        --initial-cluster "$members" --initial-cluster-token "$token" --initial-advertise-peer-urls "$url" 2>&1) ||
        { echo "etcdutl cannot restore it: $(tail -n 1 <<<"$said")" >&2; exit 1; }
    sync -f "$work/restored" && mv "$work/restored" "$made" || exit 1
fi
rm -rf "$work"
