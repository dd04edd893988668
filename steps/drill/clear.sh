# Inputs: state unit
# Includes: ../retry.sh ../unload.sh

# Reverts a fault that has not expired yet. Prints `injected`, `rebooted`, `stopped` if something else has stopped it early,
# or the log of a fault that could not be injected. Needs unload.sh.
[ ! -e "$state" ] || touch "$state/clearing"
unload
if [ ! -e "$state" ]; then
    echo rebooted
elif [ -e "$state/injected" ]; then
    if [ -e "$state/early" ]; then echo stopped; else echo injected; fi
else
    timeout 10 journalctl --unit "$unit" --lines 5 --output cat --no-pager
fi
