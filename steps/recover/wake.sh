# Lets a member run again that a recovery which broke off has stopped. One whose data is away may not: it would begin with nothing.
[ -e "$data/member/snap/db" ] || exit 0
allow_start && start_member
