# Has this host's API server ask only these members of etcd: others may come back, and most of them together would be the cluster of before, which
# it would ask as well as the new one. What `pulumi up` has written here does not count any more, so its next turn names all members again.
asked="- --etcd-servers=$urls"
! grep -q -x -e " *$asked" "$server" || exit 0
rm -f "$applied" && sed "s|- --etcd-servers=.*|$asked|" "$server" >"$server_kept.new" && chmod 0600 "$server_kept.new" || exit 1
grep -q -x -e " *$asked" "$server_kept.new" || { echo "$server has no --etcd-servers; run pulumi up" >&2; exit 1; }
# Kubelet begins it anew, now or when it runs again.
sync -d "$server_kept.new" && mv -f "$server_kept.new" "$server"
