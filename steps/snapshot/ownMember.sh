# A new snapshot, from this host's own member and no other: etcdctl takes one endpoint, and a member that is ill must not be hidden by a
# healthy one.
kubernetes=/etc/kubernetes
export ETCDCTL_CACERT=$kubernetes/pki/etcd/ca.crt ETCDCTL_CERT=$kubernetes/pki/etcd/healthcheck-client.crt ETCDCTL_KEY=$kubernetes/pki/etcd/healthcheck-client.key

# healthy: waits until a snapshot can be taken from the member; after a boot that takes a while.
healthy() {
    local end=$((SECONDS + patience)) said
    until is_source; do
        [ $? != 2 ] || { fail "its etcd member has the alarm CORRUPT; take the snapshot on another control plane with --host, and see quorate status"; return 1; }
        [ $SECONDS -lt $end ] || { fail "its etcd member does not respond: $(tail -n 1 <<<"$said")"; return 1; }
        sleep 1
    done
}

# server: prints the path of the etcd binary: the running member's, or a copy from its image. Needs etcdBinary.sh.
server() {
    local pid said
    if pid=$(own_etcd); then
        echo "/proc/$pid/exe"
    elif said=$(copy_etcd_from_image "$staging/etcd" "$run/image" 2>&1); then
        echo "$staging/etcd"
    else
        fail "$said"
    fi
}

# save: the whole database.
save() {
    local file=$staging/etcd.db size said
    size=$(stat -c %s "$data/member/snap/db") || size=0
    room $((size * 2)) || return
    phase "saving the database" "$file.part" "$size"
    said=$(timeout 3600 etcdctl --endpoints "$endpoint" snapshot save "$file" 2>&1) ||
        fail "etcdctl could not save a snapshot: $(tail -n 1 <<<"$said")"
}
