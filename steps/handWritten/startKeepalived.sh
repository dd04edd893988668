# Inputs: early_unit return_unit unit

# Starts a keepalived that quorate has stopped, which the timer shows. One that the operator has stopped stays so.
timeout 10 systemctl is-active --quiet "$return_unit.timer" || exit 0
timeout 10 systemctl start "$unit" || exit 1
timeout 10 systemctl is-active --quiet "$unit" || { echo "$unit did not start; a package installation may still be running" >&2; exit 1; }
timeout 10 systemctl stop "$early_unit.timer" "$return_unit.timer" 2>/dev/null || true
