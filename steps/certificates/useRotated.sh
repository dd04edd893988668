# Inputs: pki

# Older kubeadm embedded kubelet's first certificate in kubelet.conf. kubelet runs with the one that it rotates, but does not start once the
# embedded one has expired (kubernetes/kubeadm#2054). Needs $pki.
kubelet_conf=$(readlink -f /etc/kubernetes/kubelet.conf)
embeds_certificate() { grep -qs '^ *client-certificate-data:' "$kubelet_conf"; }
is_valid() { openssl x509 -checkend 3600 -noout -in "$1" >/dev/null 2>&1; }

# use_rotated: points kubelet.conf at the rotated certificate, as `kubeadm init` does at its end, and keeps a copy of the file.
use_rotated() {
    cp -p "$kubelet_conf" "$pki/kubelet.conf.before" && cp -p "$kubelet_conf" "$kubelet_conf.new" &&
        sed -E "s#^( *client-(certificate|key))-data:.*#\1: $pki/kubelet-client-current.pem#" "$kubelet_conf" >"$kubelet_conf.new" &&
        sync -d "$kubelet_conf.new" && mv -f "$kubelet_conf.new" "$kubelet_conf"
}
