# Gives a member that is stopped the data that was made for it, and keeps its own beside it. May be interrupted anywhere and run again:
# while it has none, nothing starts etcd. Needs hold.sh, otherKeys.sh.
cd "$data" || exit 1
hold_member
# Data of another cluster: no API server begins before adoptOwn.sh has ended.
[ ! -e "restored-$run/encryption.yaml" ] || install_keys "restored-$run/encryption.yaml"
if [ ! -e "before-$run" ]; then
    [ -d "restored-$run/member" ] || { echo "$data has no staged data for restore $run" >&2; exit 1; }
    # Another installer's etcd may not run as root.
    chown -R --reference="$([ -d member ] && echo member || echo .)" "restored-$run/member" || exit 1
    # A member may have lost all it had.
    mkdir -p member && mv member "before-$run" || exit 1
fi
[ ! -e "restored-$run/member" ] || mv "restored-$run/member" member || exit 1
sync -f .
allow_start || exit 1
# Tells that nothing is left to do here.
rm -rf "restored-$run"
