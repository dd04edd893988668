# The certificate that this API server shows. Needs steps.sh, secrets.sh, chain.sh.
serving=/etc/kubernetes/pki/apiserver

# names_in CERTIFICATE
names_in() { openssl x509 -in "$1" -noout -ext subjectAltName | grep -o '\(DNS\|IP Address\):[^,]*' | sort -u; }

# renew_serving_certificate: if a name was added or removed. kubeadm keeps a certificate that it finds, so another one is made aside. The
# API server reloads it by itself; a step that is interrupted between key and certificate leaves the old names, and is repeated.
renew_serving_certificate() {
    local made=$private/pki file
    [ -e $serving.crt ] || return 0
    mkdir -p -m 0700 "$made"
    cp -p /etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/ca.key "$made"
    awk -v folder="$made" '{ print } /^controlPlaneEndpoint:/ { print "certificatesDir: " folder }' \
        /etc/kubernetes/quorate/cluster.yaml | keep cluster.yaml
    limited 60 kubeadm init phase certs apiserver --config "$private/cluster.yaml"
    [ "$(names_in "$made/apiserver.crt")" != "$(names_in $serving.crt)" ] || return 0
    changed "certificate of the API server"
    append_chain "$made/apiserver.crt" /etc/kubernetes/pki
    for file in key crt; do
        (umask 077; cp "$made/apiserver.$file" "$serving.$file.new")
        sync -d "$serving.$file.new"
        mv -f "$serving.$file.new" "$serving.$file"
    done
    wait_for 150 "the API server to show its new certificate" shows_its_certificate
}
shows_its_certificate() {
    local shown
    shown=$(openssl s_client -connect "$address:6443" </dev/null 2>/dev/null | openssl x509 -noout -serial) || { echo "it shows none"; return 1; }
    [ "$shown" = "$(openssl x509 -in $serving.crt -noout -serial)" ] || { echo "it shows $shown"; return 1; }
}
