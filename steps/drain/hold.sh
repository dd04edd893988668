# Inputs: timers units

# Keeps a drained host's services stopped until its next boot or `quorate undrain`. Changes nothing on disk.
for timer in "${timers[@]}"; do
    # Its service may already be waiting to start a unit.
    timeout 30 systemctl stop "$timer.timer" "$timer.service" 2>/dev/null
    ! timeout 10 systemctl is-active --quiet "$timer.timer" || { echo "$timer.timer did not stop" >&2; exit 1; }
done
for unit in "${units[@]}"; do
    timeout 60 systemctl stop "$unit" || exit 1
done
