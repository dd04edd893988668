# api_version: that of the API server's image; kubeadm's own may already be the next one.
api_version() {
    { cat /etc/kubernetes/manifests/{.kube-apiserver.yaml.held,kube-apiserver.yaml} 2>/dev/null || :; } |
        sed -n 's/^ *image: .*:\(v[0-9]*\.[0-9]*\.[0-9]*\).*/\1/p' | grep -m 1 . ||
        timeout 60 kubeadm version -o short
}
