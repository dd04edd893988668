# Lets this host's own reset take everything away, which looks at the mark again. `cluster` has the name and the founding id that
# the mark must have; it is empty for a host that an earlier version has set up. Needs leftBehind.sh.
mark=/var/lib/quorate/owner
reset=/usr/local/lib/quorate/reset

# The reset of an earlier version looks at no mark: on a host without one it may run only for a request of that time, and where
# quorate has made a member or a balancer.
may_reset() {
    [ ! -e $mark ] || return 0
    ! grep -qF $mark $reset || return 0
    [ ${#cluster[@]} = 0 ] || return 1
    joined_as_control_plane || joined_as_worker || [ -e /etc/haproxy/quorate/haproxy.cfg ]
}

if [ -x $reset ]; then
    may_reset || { echo "not reset: $reset is from an earlier version that checks no ownership marker, and the host has none; if the host belonged to this cluster, run it there" >&2; exit 1; }
    $reset "${cluster[@]}" >&2
    exit
fi

# Nothing but the mark was ever put here, or a reset ended right before that.
left=()
for path in "${traces[@]}"; do [ ! -e "$path" ] || left+=("$path"); done
[ ${#left[@]} = 0 ] || { echo "there is no $reset, so these remain: ${left[*]}; reinstall the host before it is used again" >&2; exit 1; }
rm -rf --one-file-system /var/lib/quorate /usr/local/lib/quorate
