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

# are_applied: whether the recorded settings are those that pulumi up has rolled out here.
are_applied() {
    grep -qxF "manifests $(cat /etc/kubernetes/quorate/applied 2>/dev/null)" "$baseline/found.list" &&
        cmp -s <(with_release "$active_release" <"$baseline/found.inputs") \
            <(cat "$baseline"/files/{etc/kubernetes/quorate/cluster.yaml,var/lib/quorate/proxy} 2>/dev/null | with_release "$active_release")
}
