# Prints `member` on a host that was not installed anew, and `data` with how many bytes of etcd's data are there and how many are free beside
# them, when there are any.
has_member || exit 0
echo member
! has_data || echo "data $(du -s -B1 "$data/member" | cut -f1) $(df --output=avail -B1 "$data" | tail -n 1)"
