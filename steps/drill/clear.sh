# Reverts a fault that has not expired yet. Prints `injected`, `rebooted`, or the log of a fault that could not be injected. Needs unload.sh.
unload
if [ ! -e "$state" ]; then
    echo rebooted
elif [ -e "$state/injected" ]; then
    echo injected
else
    timeout 10 journalctl --unit "$unit" --lines 5 --output cat --no-pager
fi
