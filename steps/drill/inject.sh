# Inputs: lifetime program state unit
# Includes: ../retry.sh ../unload.sh

# Starts $program, a fault, as a transient unit. systemd reverts it after $lifetime seconds, whatever happens to quorate.
# Needs unload.sh.
set -euo pipefail
! timeout 10 systemctl is-active --quiet "$unit" || { echo "another fault is still active; wait, or run: systemctl stop $unit" >&2; exit 1; }
unload
rm -rf "$state"
mkdir -m 0700 "$state"
printf '%s' "$program" >"$state/program"
timeout 30 systemd-run --quiet --collect --unit="$unit" --service-type=exec --setenv=LC_ALL=C --property=OOMPolicy=continue \
    --property=RuntimeMaxSec="$lifetime" --property=TimeoutStopSec=30 --property=ExecStopPost="/bin/bash $state/program end" \
    /bin/bash "$state/program" begin
