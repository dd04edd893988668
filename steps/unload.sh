# Inputs: unit
# Requires: retry.sh

# Stops the transient unit $unit and frees its name. A unit stays loaded until its last process has released its memory, and if that outlasts
# the unit, until it is stopped again. Needs retry.sh.
is_unloaded() { [ "$(timeout 10 systemctl show --property=LoadState --value "$unit")" = not-found ]; }
unload() {
    timeout 60 systemctl stop "$unit" 2>/dev/null || true
    retry 20 0.2 is_unloaded || { echo "$unit could not be stopped" >&2; exit 1; }
}
