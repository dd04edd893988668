# What load balancers need that end TLS themselves: the endpoint's certificate, a front-proxy client certificate, and the seal by which
# HAProxy knows what Pound has read. Made once, and anew when the names change or the end may come first; later runs print the same again.
# Needs steps.sh, secrets.sh; prints a secret.
kept=/etc/kubernetes/quorate/balancer-certificates
# `pulumi up` asks again when the administrator's kubeconfig, which lives for a year, has 60 days left.
until_asked_again=$((305 * 86400))
open_private
made=$private/certificates
mkdir -m 0700 "$made"

# lacks_a_name: whether clients may connect to a name or an address that is not in the endpoint's certificate.
lacks_a_name() {
    local name kind
    for name in "${certificate_names[@]}"; do
        kind=-checkhost
        [[ $name =~ ^[0-9.]+$|: ]] && kind=-checkip
        openssl x509 -in "$made/endpoint.crt" -noout "$kind" "$name" | grep 'does match' >/dev/null || return 0
    done
    return 1
}

are_good() {
    limited 10 tar -xzf "$kept" -C "$made" || return 1
    openssl verify -CAfile /etc/kubernetes/pki/ca.crt "$made/endpoint.crt" &&
        openssl verify -CAfile /etc/kubernetes/pki/front-proxy-ca.crt "$made/front-proxy-client.crt" &&
        openssl x509 -in "$made/endpoint.crt" -noout -checkend $until_asked_again &&
        openssl x509 -in "$made/front-proxy-client.crt" -noout -checkend $until_asked_again &&
        ! lacks_a_name &&
        # The certificate also has kubeadm's own names, so only this list shows that one was removed.
        { [ ! -e "$kept.names" ] || [ "$(<"$kept.names")" = "${certificate_names[*]}" ]; }
}

make_certificates() {
    local pki=$private/pki seal
    # The same for as long as the cluster lives: Pound and HAProxy do not learn of another one in the same moment.
    seal=$(cat "$made/seal" 2>/dev/null) || seal=$(openssl rand -hex 32)
    mkdir -m 0700 "$pki"
    cp -p /etc/kubernetes/pki/{ca,front-proxy-ca}.{crt,key} "$pki"
    awk -v folder="$pki" '{ print } /^controlPlaneEndpoint:/ { print "certificatesDir: " folder }' /etc/kubernetes/quorate/cluster.yaml | keep cluster.yaml
    limited 60 kubeadm init phase certs apiserver --config "$private/cluster.yaml"
    limited 60 kubeadm init phase certs front-proxy-client --config "$private/cluster.yaml"
    rm -rf "$made"
    mkdir -m 0700 "$made"
    cp "$pki/apiserver.crt" "$made/endpoint.crt"
    cp "$pki/apiserver.key" "$made/endpoint.key"
    cp "$pki"/front-proxy-client.{crt,key} "$pki/ca.crt" "$made"
    printf '%s\n' "$seal" >"$made/seal"
    limited 10 tar -czf - -C "$made" . | put_file 0600 "$kept"
}
[ -s "$kept" ] && are_good || make_certificates
put_file 0600 "$kept.names" <<<"${certificate_names[*]}"
base64 -w0 <"$kept" >&3
