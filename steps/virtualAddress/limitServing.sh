# Inputs: release release_unit seconds

# Before keepServing.sh: a timer runs the script `release` if quorate never does. systemd would expand its variables in an argument.
timeout 10 systemctl stop "$release_unit.timer" 2>/dev/null
printf '%s' "$release" >"/run/$release_unit.sh" || exit 1
systemd-run --quiet --collect --unit="$release_unit" --on-active="$seconds" bash "/run/$release_unit.sh" || exit 1
