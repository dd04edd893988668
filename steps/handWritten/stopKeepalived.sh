# Inputs: early_seconds early_unit readyz_url return_seconds return_unit unit
# Includes: process.sh

# keepalived advertises priority 0 as it stops, so a backup takes the VIP within a second. It returns whatever becomes of the quorate
# process: kubelet restarts a pod's container, and a unit is started by a boot or by the first of two timers. Needs process.sh.

# start_in TIMER SECONDS [OPTION...]: a timer fires once, and protect.sh skips a start while packages are installed, so it waits for their lock.
start_in() {
    timeout 10 systemctl stop "$1.timer" 2>/dev/null
    systemd-run --quiet --collect --unit="$1" --on-active="$2" --timer-property=AccuracySec=1s --property=UMask=0077 "${@:3}" \
        flock --shared /run/quorate-upgrade.lock systemctl start "$unit"
}

# Otherwise, keepalived could take the VIP back while the API server is still stopped.
wait_for_api=()
[ -z "$readyz_url" ] || wait_for_api=(--property=TimeoutStartSec=infinity
    "--property=ExecStartPre=-/usr/bin/env curl -sk --max-time 5 --retry 900 --retry-delay 2 --retry-connrefused $readyz_url")

if [ -n "$unit" ]; then
    start_in "$return_unit" "$return_seconds" "${wait_for_api[@]}" &&
        start_in "$early_unit" "$early_seconds" && timeout 10 systemctl stop "$unit"
else
    pid=$(keepalived_process)
    [[ -n $pid && $(supervisor "$pid") == pod ]] || { echo "keepalived does not run in a pod" >&2; exit 1; }
    kill -TERM "$pid"
fi
