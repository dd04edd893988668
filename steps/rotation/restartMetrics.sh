# Restarts quorate's metrics-server once in a rotation: it reads the CA only at its start, and kubelets send no cross-certificate.
# Needs common.sh, clients.sh and retry.sh.

# shellcheck disable=SC2317 # called by retry
is_published() { api -n kube-system get configmap kube-root-ca.crt -o 'jsonpath={.data.ca\.crt}' | grep -qF -e "$(sed -n 2p "$rotation/retire/pki/ca.crt")"; }
# shellcheck disable=SC2317 # called by retry
is_rolled_out() { api -n kube-system rollout status deployment/metrics-server --timeout=20s >/dev/null 2>&1; }

retry "$seconds" 2 is_published || { echo "kube-root-ca.crt does not have the new CA; check kube-controller-manager's logs" >&2; exit 1; }
found=$(api -n kube-system get deployments --field-selector metadata.name=metrics-server -l "$addon_label" -o name) || exit 1
[ -n "$found" ] || exit 0
# One that is broken already does not stop the rotation.
is_rolled_out && was_ready=yes
api -n kube-system patch "$found" --type merge --field-manager=kubectl-rollout \
    -p "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"quorate.dev/rotation\":\"$id\"}}}}}" >/dev/null || exit 1
[ -z "${was_ready-}" ] || retry "$seconds" 2 is_rolled_out || { echo "metrics-server has not restarted; see: kubectl -n kube-system describe $found" >&2; exit 1; }
