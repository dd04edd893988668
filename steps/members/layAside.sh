# Puts the data of a member that is stopped aside, so that a new one can begin without any. Nothing starts it until then: a member that begins with
# nothing under its old id has forgotten whom it voted for. May be interrupted anywhere and run again. Needs hold.sh.
[ -d "$data" ] || install -d -m 0700 "$data"
cd "$data" || exit 1
hold_member
if [ ! -e "replaced-$run" ]; then
    # It may have lost all it had.
    mkdir -p member && mv member "replaced-$run" || exit 1
fi
sync -f .
