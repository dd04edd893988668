# embed_authorities PKI: makes the host's kubeconfigs trust every CA in ca.crt. kubeadm embeds only the first.
embed_authorities() {
    local name file
    [ -e "$1/ca.crt" ] || return 0
    for name in admin super-admin controller-manager scheduler kubelet; do
        file=$(realpath -qe "/etc/kubernetes/$name.conf") || continue
        cp -p "$file" "$file.new" &&
            sed "s|^\( *certificate-authority-data:\).*|\1 $(base64 -w0 <"$1/ca.crt")|" "$file" >"$file.new" &&
            sync -d "$file.new" && mv -f "$file.new" "$file" || return
    done
}
