# What a restore needs of this host before anything is stopped.

# newer REVISION: the revision of etcd, and how many objects of each kind there are, and were made or changed since that one. etcdctl 3.5
# cannot filter by revision.
newer() {
    local status revision
    patience=0 healthy || return
    status=$(timeout 10 etcdctl --endpoints "$endpoint" --command-timeout 5s endpoint status -w json 2>"$aside/said") && [[ $status =~ \"revision\":([0-9]+) ]] ||
        { fail "$endpoint did not report its revision: $(tail -n 1 "$aside/said")"; return 1; }
    revision=${BASH_REMATCH[1]}
    printf 'revision %s\n' "$revision"
    timeout 600 etcdctl --endpoints "$endpoint" --command-timeout 600s get "$registry/" --prefix --keys-only | kinds
    timeout 600 etcdctl --endpoints "$endpoint" --command-timeout 600s get "$registry/" --prefix --keys-only -w fields |
        awk -v revision="$1" '$1 == "\"Key\"" { key = substr($3, 2, length($3) - 2) } $1 == "\"ModRevision\"" && $3 > revision { print key }' |
        kinds | sed 's/^objects/newer/'
}
