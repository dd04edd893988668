# Reverts a fault that has not expired yet. Prints `injected`, `rebooted`, or the log of a fault that could not be injected.
timeout 60 systemctl stop "$unit" 2>/dev/null
! timeout 10 systemctl is-active --quiet "$unit" || { echo "$unit could not be stopped" >&2; exit 1; }
if [ ! -e "$state" ]; then
    echo rebooted
elif [ -e "$state/injected" ]; then
    echo injected
else
    timeout 10 journalctl --unit "$unit" --lines 5 --output cat --no-pager
fi
