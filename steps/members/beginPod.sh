# Has kubelet start a member that was added anew: it finds the cluster by the members that are there. May be run again, also when the members
# are others by then.
from=$kept
[ -e "$from" ] || from=$manifest
awk -v members="$members" '
    /^ *- --initial-cluster(-state|-token)?=/ { next }
    { print }
    /^ *- etcd$/ {
        item = substr($0, 1, index($0, "-")) " --initial-cluster"
        print item "=" members
        print item "-state=existing"
    }' "$from" >"$kept.new" || exit 1
grep -q -e "- --initial-cluster-state=existing" "$kept.new" || { echo "$from does not start etcd as kubeadm writes it" >&2; exit 1; }
chmod 0600 "$kept.new" && sync -d "$kept.new" && mv -f "$kept.new" "$from" || exit 1
[ ! -e "$kept" ] || mv -f "$kept" "$manifest" || exit 1
timeout 120 systemctl start kubelet
