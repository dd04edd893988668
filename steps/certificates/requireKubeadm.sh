# Inputs: configuration
# Requires: kubeadmOwns.sh

# Fails, while everything still runs, where the renewal would. Follows kubeadmConfiguration.sh.
if ! renews_kubelet; then
    echo "/etc/kubernetes/kubelet.conf does not use the certificate that kubelet rotates; set its client-certificate and client-key to /var/lib/kubelet/pki/kubelet-client-current.pem, and restart kubelet" >&2
    exit 1
fi
timeout 60 kubeadm certs check-expiration --config "$configuration" >/dev/null || exit 1
