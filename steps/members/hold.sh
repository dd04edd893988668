# hold_member: keeps everybody from starting etcd here, for a kubelet may come back at any time and a host boot, and then sees that none
# runs. Ends the script where one does, with everything as it was.
hold_member() {
    has_member || { echo "this host has no etcd manifest or unit; run pulumi up" >&2; exit 1; }
    forbid_start || exit 1
    member_runs || return 0
    # Without data it would found a cluster of its own.
    [ ! -e "$data/member" ] || allow_start
    echo "etcd is running; expected it to be stopped" >&2
    exit 1
}
