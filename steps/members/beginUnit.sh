# Has systemd start a member that was added anew: it finds the cluster by the members that are there. May be run again, also when the members
# are others by then. Needs asUnit.sh.
printf 'ETCD_INITIAL_CLUSTER=%s\nETCD_INITIAL_CLUSTER_STATE=existing\n' "$members" >"$beginning.new" && chmod 0600 "$beginning.new" &&
    sync -d "$beginning.new" && mv -f "$beginning.new" "$beginning" && allow_start || exit 1
start_member
