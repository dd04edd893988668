# Prints `member` on a host that was not installed anew, and `data` with how many bytes of etcd's data are there and how many are free beside
# them, when there are any.
has_member || exit 0
echo member
has_data || exit 0
echo "data $(du -s -B1 "$data/member" | cut -f1) $(df --output=avail -B1 "$data" | tail -n 1)"
# Each file of the write-ahead log starts with a checksum, and then a record with the IDs of the member and its cluster.
logs=("$data"/member/wal/*.wal)
echo "wal $(od -An -v -tx1 -j24 -N32 "${logs[-1]}" 2>/dev/null | tr -d ' \n')"
