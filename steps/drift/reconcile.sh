# Inputs: control_plane_step node steps units why rebuild_pod_network()
# Requires: podSubnet.sh ../retry.sh

# Runs the recorded $steps again, as pulumi up would, and starts $units. Needs retry.sh, podSubnet.sh and rebuild_pod_network.
set -euo pipefail
baseline=/var/lib/quorate/baseline
# Where edits are saved. The steps revert edits only if it is set (steps.sh).
QUORATE_REVERT=/var/lib/quorate/edits/$(date -u +%Y%m%dT%H%M%SZ)
export QUORATE_REVERT

repair_pod_network() {
    local status=0 seconds=120
    has_pod_subnet || status=$?
    case $status in 0) return ;; 2) echo "cannot read the Node $node: $why" >&2; exit 1 ;; esac
    rebuild_pod_network
    retry $seconds 1 has_pod_subnet || { echo "timed out after $seconds s waiting for flannel; node $node: $why" >&2; exit 1; }
}

for step in "${steps[@]}"; do
    case $step in
        found) bash -c "$control_plane_step" ;;
        pod-network) repair_pod_network ;;
        *) bash -c 'script=$(<"$1"); eval "$script"' quorate "$baseline/$step.sh" ;;
    esac
done
for unit in "${units[@]}"; do timeout 180 systemctl enable --now --quiet "$unit"; done
[ ! -d "$QUORATE_REVERT" ] || find "$QUORATE_REVERT" -type f -printf 'saved %p\n'
