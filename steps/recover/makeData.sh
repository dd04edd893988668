# Makes data for a cluster of this host's member alone out of all that it has, beside its own, which stays as it is. The member has ended.
# Each attempt saves the etcd binary first, and rebuilds the data: the old cluster may have served since the previous one. Without the binary, this
# attempt has finished. Needs the functions of its process.
made=$data/restored-$run
PATH=$work/bin:$PATH
if [[ ! -d $data/before-$run && (-e $work/etcd || ! -d $made) ]]; then
    cd "$work" || exit 1
    [ ! -d "$made" ] || mv -T "$made" stale || exit 1
    find . -mindepth 1 -maxdepth 1 ! -name etcd ! -name bin -exec rm -rf {} +
    mkdir own && cp -a --reflink=auto "$data/member" own/ || exit 1
    # It may have begun again meanwhile, as kubelet comes back by itself, and units do after a boot.
    ! member_runs || { echo "etcd is running; expected it to be stopped; rerun the command" >&2; exit 1; }
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=recovery -addext "subjectAltName=$names" \
        -keyout peer.key -out peer.crt 2>/dev/null || exit 1
    export work url must_be_intact
    unshare --net bash -c "$replay" || { rm -rf own other*/; exit 1; }
    rm -rf own other*
    # Later than all that anybody has seen.
    [[ $(timeout 3600 etcdutl snapshot status -w json etcd.db) =~ \"revision\":([0-9]+) ]] || exit 1
    bump=$((later - BASH_REMATCH[1] > 1000000000 ? later - BASH_REMATCH[1] : 1000000000))
    said=$(timeout 3600 etcdutl snapshot restore etcd.db --data-dir restored --bump-revision $bump --mark-compacted --name "$name" \
        --initial-cluster "$name=$url" --initial-cluster-token "$token" --initial-advertise-peer-urls "$url" 2>&1) ||
        { echo "etcdutl cannot restore it: $(tail -n 1 <<<"$said")" >&2; exit 1; }
    sync -f restored && mv restored "$made" || exit 1
fi
rm -rf "$work"
