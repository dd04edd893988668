# Inputs: rotation seconds api()
# Includes: ../keys/metricsServer.sh
# Requires: ../retry.sh

# Restarts quorate's metrics-server with the new CA, before any kubelet presents it. Needs clients.sh, metricsServer.sh and retry.sh.

# shellcheck disable=SC2317 # called by retry
is_rolled_out() { api -n kube-system rollout status deployment/metrics-server --timeout=20s >/dev/null 2>&1; }

new_ca=$rotation/retire/pki/ca.crt
retry "$seconds" 2 pods_trust "$new_ca" || { echo "kube-root-ca.crt does not have the new CA; check kube-controller-manager's logs" >&2; exit 1; }
found=$(own_metrics_server) || exit 1
[ -n "$found" ] || exit 0
# One that is broken already does not stop the rotation.
is_rolled_out && was_ready=yes
restart_metrics_server "$new_ca" || exit 1
[ -z "${was_ready-}" ] || retry "$seconds" 2 is_rolled_out || { echo "metrics-server has not restarted; see: kubectl -n kube-system describe $found" >&2; exit 1; }
