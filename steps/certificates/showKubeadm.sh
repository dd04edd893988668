# Inputs: ca_directory etcd_ca etcd_client
# Includes: ../apiServer/apiFlag.sh kubeadmOwns.sh

# show.sh for another installer's host. The line `unmanaged` marks what a renewal leaves alone. Needs kubeadmOwns.sh and apiFlag.sh.
declare -A shown

# show CONDITION FILES...: each once, although Kubespray links one directory to another.
show() {
    local file real public
    for file in "${@:2}"; do
        [ -f "$file" ] || continue
        real=$(realpath "$file")
        [ -z "${shown[$real]}" ] || continue
        shown[$real]=yes
        public=$(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p; s/^ *client-certificate-data: *//p' "$file")
        [ -n "$public" ] || continue
        printf 'file %s\n%s\n' "$file" "$public"
        "$1" || echo unmanaged
    done
}

show has_etcd_ca "$ca_directory"/apiserver-etcd-client.crt "$ca_directory"/etcd/*.crt
show has_cluster_ca "$ca_directory"/*.crt /etc/kubernetes/{admin,super-admin,controller-manager,scheduler}.conf
show renews_kubelet /var/lib/kubelet/pki/kubelet-client-current.pem /etc/kubernetes/kubelet.conf
show false /var/lib/kubelet/pki/{kubelet-server-current.pem,kubelet.crt}
for named in "$etcd_ca" "$etcd_client" "$(api_flag etcd-cafile)" "$(api_flag etcd-certfile)"; do
    show false "$named"
    # Any other directory may be the system's trust store.
    [[ ${named%/*} != *etcd* ]] || show false "${named%/*}"/*.{crt,pem}
done
true
