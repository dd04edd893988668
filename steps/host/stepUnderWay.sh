# Prints which step of `pulumi up` is at work here now; nothing when none is.
[ -e /run/quorate.lock ] || exit 0
! flock --shared --nonblock /run/quorate.lock true || exit 0
newest=$(ls -t /var/log/quorate/*.log 2>/dev/null | head -n 1)
newest=${newest##*/}
echo "${newest%.log}"
