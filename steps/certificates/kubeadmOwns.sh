# Inputs: ca_directory etcd_ca etcd_unit kept manifest

# Which certificates of another installer's host can be renewed. Needs $ca_directory, $etcd_ca, $etcd_unit, $manifest and $kept.
has_cluster_ca() { [[ -e /etc/kubernetes/manifests/kube-apiserver.yaml && -s $ca_directory/ca.key && -s $ca_directory/front-proxy-ca.key ]]; }
has_etcd_ca() {
    has_cluster_ca && [[ -z $etcd_unit && (-e $manifest || -e $kept) && $etcd_ca -ef $ca_directory/etcd/ca.crt && -s $ca_directory/etcd/ca.key ]]
}
# An embedded certificate is replaced by the rotated one, except under an external CA, whose clusters embed it by design.
renews_kubelet() {
    grep -qs 'client-certificate: .*/kubelet-client-current\.pem' /etc/kubernetes/kubelet.conf && return
    grep -qs '^ *client-certificate-data:' /etc/kubernetes/kubelet.conf && { has_cluster_ca || [ ! -e /etc/kubernetes/manifests/kube-apiserver.yaml ]; }
}
