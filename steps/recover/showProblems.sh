# Inputs: has_member()
# Includes: ../members/memberProblems.sh
# Requires: ../members/hasData.sh

# Prints what a recovery or replacement cannot do with another installer's member. Needs memberProblems.sh and has_data.
if has_member; then
    echo "data-problem $(data_problem)"
    echo "join-problem $(join_problem)"
elif has_data; then
    # A reinstalled host has none. An operator has stopped this member, and it may have the newest writes.
    echo "data-problem it has etcd data, but no etcd manifest or unit (put that back, or name the host with --gone)"
fi
