# Inputs: failure program unit
# Requires: nodeLease.sh

# Starts $program as a unit that exits by itself, so no caller has to come back. A failure stops nothing. Needs nodeLease.sh.
# A stopped unit can keep its name for a while, so each has its own.
timeout 20 systemctl stop "$unit-*.service" 2>/dev/null
file=/run/$unit-$$.sh
printf 'rm -f %q\n%s' "$file" "$program" >"$file" &&
    systemd-run --quiet --collect --unit="$unit-$$" bash "$file" &&
    renew_node_lease || echo "$failure"
