# The static pod manifests that a control plane's settings produce.
manifests=/etc/kubernetes/manifests
components=(kube-apiserver kube-controller-manager kube-scheduler)

# render_control_plane DIRECTORY
render_control_plane() (
    proxy=()
    # kubeadm copies these variables into the manifests.
    [ ! -e /var/lib/quorate/proxy ] || mapfile -t proxy </var/lib/quorate/proxy
    [ ${#proxy[@]} = 0 ] || export "${proxy[@]}"
    KUBEADM_INIT_DRYRUN_DIR=$1 timeout 120 kubeadm init phase control-plane all --dry-run --config /etc/kubernetes/quorate/cluster.yaml >/dev/null
)
