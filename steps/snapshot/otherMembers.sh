# A new snapshot where etcd runs on hosts of its own, which have not the rest of what a snapshot holds: any member that answers gives its
# database, as all of them have the same. Control planes begin with different ones.
kubernetes=/etc/kubernetes
export ETCDCTL_CACERT=$kubernetes/pki/etcd/ca.crt ETCDCTL_CERT=$kubernetes/pki/etcd/healthcheck-client.crt ETCDCTL_KEY=$kubernetes/pki/etcd/healthcheck-client.key

# healthy: sets $endpoint to a member from which a snapshot can be taken.
healthy() {
    local end=$((SECONDS + patience)) said
    while :; do
        for endpoint in "${members[@]}"; do
            is_source && return
        done
        [ $SECONDS -lt $end ] || { fail "no etcd member responds: $(tail -n 1 <<<"$said")"; return 1; }
        sleep 1
    done
}

# server: etcd's program, which is installed for this alone.
server() { type -P etcd || fail "etcd is not installed on this host; run pulumi up"; }

# save: the whole database.
save() {
    local file=$staging/etcd.db size said
    said=$(timeout 10 etcdctl --endpoints "$endpoint" --command-timeout 5s endpoint status -w json 2>&1) && [[ $said =~ \"dbSize\":([0-9]+) ]] ||
        { fail "$endpoint did not report its database size: $(tail -n 1 <<<"$said")"; return 1; }
    size=${BASH_REMATCH[1]}
    room $((size * 2)) || return
    phase "saving the database" "$file.part" "$size"
    said=$(timeout 3600 etcdctl --endpoints "$endpoint" snapshot save "$file" 2>&1) ||
        fail "etcdctl could not save a snapshot from $endpoint: $(tail -n 1 <<<"$said")"
}
