# Reverts a fault that has not expired yet. Prints `injected`, `rebooted`, or the log of a fault that could not be injected. Needs retry.sh.
timeout 60 systemctl stop "$unit" 2>/dev/null
# The unit stays loaded, and its name taken, until its last process has released its memory.
is_gone() { [ "$(timeout 10 systemctl show --property=LoadState --value "$unit")" = not-found ]; }
retry 20 0.2 is_gone || { echo "$unit could not be stopped" >&2; exit 1; }
if [ ! -e "$state" ]; then
    echo rebooted
elif [ -e "$state/injected" ]; then
    echo injected
else
    timeout 10 journalctl --unit "$unit" --lines 5 --output cat --no-pager
fi
