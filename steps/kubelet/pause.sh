# Inputs: lease_deadline longest shortest unit

# Pauses kubelet from a transient unit, which resumes it however the unit stops, with or without the SSH session.
# Prints `paused MILLISECONDS`, `retry REASON` or `unsafe REASON`.
property() { timeout 5 systemctl show --property="$2" --value "$1.service"; }
result() { echo "$@"; exit 0; }

pid=$(property kubelet MainPID) || exit 1
[ "$(cat "/proc/$pid/comm" 2>/dev/null)" = kubelet ] || result unsafe "kubelet is not the main process of kubelet.service"
[ "$(property "$unit" ActiveState)" = inactive ] || result retry "kubelet is still paused"

# kubelet has set its Lease's time by this host's clock.
length=$((lease_deadline - $(date +%s%N) / 1000000))
((length >= shortest)) || result retry "kubelet has not renewed its Lease"
((length <= longest)) || length=$longest

# kubelet notifies systemd twice in each period, so half of it may have passed.
watchdog=$(property kubelet WatchdogUSec) || exit 1
if [[ $watchdog == [1-9]* ]]; then
    microseconds=$(systemd-analyze timespan "$watchdog" | awk 'NR == 2 { print $2 }')
    limit=$((microseconds / 3000))
    ((limit >= shortest)) || result unsafe "kubelet.service has WatchdogSec=$watchdog; raise it, or lower --sigterm-delay"
    ((length <= limit)) || length=$limit
fi

systemd-run --quiet --collect --unit="$unit" --property="ExecStartPre=/bin/sh -c 'kill -STOP $pid'" \
    --property="ExecStopPost=/bin/sh -c 'kill -CONT $pid'" sleep "${length}e-3" || exit 1
result paused "$length"
