# Gives a member that is stopped its own data back, and forgets what was made for it. May be interrupted anywhere and run again, and leaves
# data that was not exchanged as it is. Needs hold.sh.
mkdir -p "$data" && cd "$data" || exit 1
if [ -e "before-$run" ]; then
    hold_member
    [ ! -e member ] || mv member "undone-$run" || exit 1
    mv "before-$run" member || exit 1
fi
# What is half deleted must not be taken for what was made.
rm -rf ".restored-$run"
[ ! -e "restored-$run" ] || mv "restored-$run" ".restored-$run" || exit 1
rm -rf "undone-$run" ".restored-$run" ".recovery-$run"
sync -f .
[ ! -e "$keys.own" ] || mv -f "$keys.own" "$keys" || exit 1
release_manifest kube-apiserver || exit 1
# Without data it would bootstrap a cluster of its own, or vote again under its old ID.
if [ -e member/snap/db ]; then allow_start; else forbid_start; fi
