# Inputs: checks_authorities encryption_file manifests pki role rotation snapshot_program stages
# Includes: common.sh ../keys/tokens.sh ../apiServer/apiFlag.sh ../manifests/write.sh progress.sh

# Follows progress.sh. Prints `ca` with the hash of the CA, `identity` with that of a control plane's public keys, `intermediate` for each CA
# that another has signed, `issuer` for new tokens, `new-key` with the ID of their new key, `problem` for each reason against a rotation, and
# `old` for each file that depends on an old key. Needs common.sh, tokens.sh, apiFlag.sh and write.sh.
problem() { echo "problem $*"; }

check_authority() {
    local file=$pki/$1.crt described
    [ -s "$pki/$1.key" ] || { problem "$pki/$1.key is missing: an external CA signs, and only its operator can rotate it"; return; }
    described=$(openssl x509 -in "$file" -noout -text) || { problem "$file is not a certificate: restore it"; return; }
    if [ "$(grep -c 'BEGIN CERTIFICATE' "$file")" != 1 ]; then
        problem "$file holds several certificates: remove all but the one that signs"
    elif ! openssl x509 -in "$file" -noout -checkend 86400 >/dev/null; then
        problem "$file has expired, or expires within a day, and cannot sign its successor: move to a new cluster with quorate export"
    elif [[ $1 == ca && $described == *pathlen:0* ]]; then
        problem "$file has pathlen:0, and cannot sign its successor: move to a new cluster with quorate export"
    elif [ "$(openssl x509 -in "$file" -noout -subject_hash)" != "$(openssl x509 -in "$file" -noout -issuer_hash)" ]; then
        echo "intermediate $file"
    fi
}

# check_flag COMPONENT FLAG FILE: a file elsewhere would keep its old key.
check_flag() {
    local found
    found=$(api_flag "$2" "$1")
    [[ $found == "$pki/$3" && $(grep -ce "--$2=" "$manifests/$1.yaml") == 1 ]] || problem "$1 has --$2=${found:-(none)}: set it once, to $pki/$3"
}

check_control_plane() {
    local name pair
    for name in ca front-proxy-ca etcd/ca; do check_authority "$name"; done
    for pair in client-ca-file=ca.crt tls-cert-file=apiserver.crt requestheader-client-ca-file=front-proxy-ca.crt etcd-cafile=etcd/ca.crt \
        service-account-key-file=sa.pub service-account-signing-key-file=sa.key; do
        check_flag kube-apiserver "${pair%=*}" "${pair#*=}"
    done
    for pair in cluster-signing-cert-file=ca.crt cluster-signing-key-file=ca.key root-ca-file=ca.crt service-account-private-key-file=sa.key; do
        check_flag kube-controller-manager "${pair%=*}" "${pair#*=}"
    done
    ! grep -qs '^ca_hash=' "$snapshot_program" || grep -q signing_ca "$snapshot_program" ||
        problem "its snapshots would name the old CA: run pulumi up with this version of quorate first"
    echo "identity $(cat "$pki"/{front-proxy-ca.crt,etcd/ca.crt,sa.pub} | sha256sum | cut -d' ' -f1)"
}

check_encryption_file() {
    local sum stage
    [[ -e $rotation/encryption.before && -e $rotation/trust/encryption.yaml ]] || return 0
    sum=$(sha256sum <"$encryption_file")
    [ "$sum" != "$(<"$rotation/encryption.before")" ] || return 0
    for stage in "${stages[@]}"; do ! cmp -s "$encryption_file" "$rotation/$stage/encryption.yaml" || return 0; done
    problem "$encryption_file was edited during the rotation, which would overwrite it: revert the edit, and repeat it afterwards"
}

is_old() { openssl verify -no_check_time -partial_chain -trusted "$rotation/old.crt" >/dev/null 2>&1; }

show_old() {
    local file kid
    for file in "$pki"/{,etcd/}*.crt /var/lib/kubelet/pki/kubelet-{client,server}-current.pem; do
        [[ ! -e $file || $file == */ca.crt || $file == */front-proxy-ca.crt ]] || ! is_old <"$file" || echo "old $file"
    done
    for file in /etc/kubernetes/{admin,super-admin,controller-manager,scheduler,kubelet}.conf; do
        [ ! -e "$file" ] || ! sed -n 's/^ *client-certificate-data: *//p' "$file" | base64 -d | is_old || echo "old $file"
    done
    kid=$(<"$rotation/old.kid")
    # CNI plugins keep a copy of their token on the host.
    for file in /var/lib/kubelet/pods/*/volumes/kubernetes.io~projected/*/* /etc/cni/net.d/{,*/}*kubeconfig; do
        [ ! -f "$file" ] || ! is_signed_by "$kid" "$(grep -aoE -m 1 'eyJ[A-Za-z0-9_-]+\.' "$file")" || echo "old $file"
    done
}

[ ! -e "$pki/ca.crt" ] || echo "ca $(hash_of "$pki/ca.crt")"
# New tokens get the first issuer; the others are only accepted.
sed -n "s/^ *- [\"']\?--service-account-issuer=\([^\"' ]*\).*/issuer \1/p" "$manifests/kube-apiserver.yaml" 2>/dev/null | head -n 1
if [ -e "$rotation" ]; then
    check_encryption_file
    [ ! -e "$rotation/switch/pki/sa.key" ] || echo "new-key $(key_id "$rotation/switch/pki/sa.key")"
    [ ! -e "$rotation/old.crt" ] || show_old
elif [[ $role == control-plane && $checks_authorities == true ]]; then
    check_control_plane
fi
