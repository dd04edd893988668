# Inputs: addon_label api()

# quorate's metrics-server reads the CA only at its start, and kubelets send no cross-certificate. Needs clients.sh and $addon_label.

# pods_trust CERTIFICATE: whether a new pod gets the first CA of that file.
# shellcheck disable=SC2317 # called by retry
pods_trust() { api -n kube-system get configmap kube-root-ca.crt -o 'jsonpath={.data.ca\.crt}' | grep -qF -e "$(sed -n 2p "$1")"; }

# own_metrics_server: prints its Deployment, if there is one.
own_metrics_server() { api -n kube-system get deployments --field-selector metadata.name=metrics-server -l "$addon_label" -o name; }

# restart_metrics_server CERTIFICATE: once for each CA.
# shellcheck disable=SC2317 # called by retry
restart_metrics_server() {
    local serial
    serial=$(openssl x509 -in "$1" -noout -serial) || return
    api -n kube-system patch deployment/metrics-server --type merge --field-manager=kubectl-rollout \
        -p "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"quorate.dev/ca-serial\":\"${serial#*=}\"}}}}}" >/dev/null
}
