# Has kubelet start a member that was added anew: it finds the cluster by the members that are there. May be run again, also when the members
# are others by then. Another installer's manifest stays parked, and $beginning is a copy of it.
from=$kept
[ -e "$from" ] || from=$manifest
to=${beginning:-$from}
# kubelet ignores hidden files.
staged=${to%/*}/.etcd.new
awk -v members="$members" '
    /^ *- ["\047]?--initial-cluster(-state|-token)?=/ { next }
    { print }
    /^ *- etcd$/ {
        item = substr($0, 1, index($0, "-")) " --initial-cluster"
        print item "=" members
        print item "-state=existing"
    }' "$from" >"$staged" || exit 1
grep -q -e "- --initial-cluster-state=existing" "$staged" || { echo "$from does not start etcd as kubeadm writes it" >&2; exit 1; }
chmod 0600 "$staged" && sync -d "$staged" && mv -f "$staged" "$to" || exit 1
may_start || allow_start || exit 1
timeout 120 systemctl start kubelet
