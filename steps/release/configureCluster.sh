# Includes: ../hostLock.sh

# Writes kubeadm's RBAC rules and configuration for this control plane's release, which all control planes run by now.
set -euo pipefail
configuration=$(mktemp /run/quorate-configuration.XXXXXX)
trap 'rm -f "$configuration"' EXIT
# The phase also creates a token, which nobody needs.
sed '/^kind: InitConfiguration$/a bootstrapTokens: [{ttl: 1s}]' /etc/kubernetes/quorate/cluster.yaml >"$configuration"
timeout 120 kubeadm init phase bootstrap-token --skip-token-print --config "$configuration" >/dev/null
timeout 120 kubeadm init phase upload-config all --config /etc/kubernetes/quorate/cluster.yaml >/dev/null
