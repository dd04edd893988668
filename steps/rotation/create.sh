# Inputs: id pki rotation scope stages
# Includes: common.sh ../hostLock.sh ../keys/tokens.sh ../keys/generation.sh

# Creates the new keys and the files of every stage on a control plane. Nothing uses them yet. Standard input has the encryption
# configuration of each stage, a line each in base64. Needs common.sh, tokens.sh and generation.sh.
set -euo pipefail
[ ! -e "$rotation" ] || { require_rotation; exit; }
umask 077
rm -rf "$rotation.new"
mkdir -p "$rotation.new"/{trust,switch,retire,work}
cd "$rotation.new"

for stage in "${stages[@]}"; do
    read -r text
    [ -z "$text" ] || base64 -d <<<"$text" >"$stage/encryption.yaml"
done

# key_like KEY: prints a new key with the same algorithm, and at least the same size.
key_like() {
    local described bits
    described=$(openssl pkey -in "$1" -noout -text_pub)
    bits=$(sed -n '1s/.*(\([0-9]*\) bit.*/\1/p' <<<"$described")
    if [[ $described == *Modulus:* ]]; then
        openssl genpkey -algorithm RSA -pkeyopt "rsa_keygen_bits:$((bits > 2048 ? bits : 2048))" 2>/dev/null
    else
        openssl genpkey -algorithm EC -pkeyopt "ec_paramgen_curve:P-$bits"
    fi
}

# certify DAYS SIGNING_OPTION...: prints a CA certificate for work/request.
certify() {
    printf '%s\n' basicConstraints=critical,CA:TRUE keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign \
        subjectKeyIdentifier=hash authorityKeyIdentifier=keyid >work/extensions
    openssl x509 -req -in work/request -days "$1" -sha256 -set_serial "0x$(openssl rand -hex 16)" -extfile work/extensions "${@:2}"
}

# stage_pair PUBLIC PRIVATE: of work/public and work/private. A signer takes the first entry of a bundle.
stage_pair() {
    awk 1 "$pki/$1" work/public >"trust/pki/$1"
    awk 1 work/public "$pki/$1" >"switch/pki/$1"
    cp work/public "retire/pki/$1"
    cp "$pki/$2" "trust/pki/$2"
    cp work/private "switch/pki/$2"
    cp work/private "retire/pki/$2"
}

# new_authority FILE NAME: the name differs from the old one, so that no client mistakes the cross-certificate for a root.
new_authority() {
    key_like "$pki/$1.key" >work/private
    openssl req -new -key work/private -subj "/CN=$2-generation-$generation" -out work/request
    certify 3650 -signkey work/private >work/public
    stage_pair "$1.crt" "$1.key"
    openssl x509 -in "$pki/$1.crt" >>old.crt
}

printf 'format 1\nid %s\nscope %s\n' "$id" "$scope" >about
if [ "$scope" = all ]; then
    mkdir -p {trust,switch,retire}/pki/etcd
    generation=$(($(generation_of "$pki/ca.crt") + 1))
    new_authority etcd/ca etcd-ca
    # For etcd's other clients, such as Prometheus, which have a copy of the old CA.
    certify 36500 -CA "$pki/etcd/ca.crt" -CAkey "$pki/etcd/ca.key" >switch/pki/etcd/cross.pem
    new_authority front-proxy-ca front-proxy-ca
    new_authority ca kubernetes
    # It outlasts both CAs, so that it is never the first certificate of apiserver.crt to expire.
    certify 36500 -CA "$pki/ca.crt" -CAkey "$pki/ca.key" >switch/pki/cross.pem
    # A pod may be older than several rotations. Java accepts five intermediate certificates.
    [ ! -e "$pki/cross.pem" ] || awk '/BEGIN CERTIFICATE/ { count++ } count <= 3' "$pki/cross.pem" >>switch/pki/cross.pem
    cp switch/pki/cross.pem retire/pki
    openssl x509 -in "$pki/ca.crt" >trust/pki/signer.pem
    cp work/public switch/pki/signer.pem
    printf 'generation %s\nnew-ca %s\n' "$generation" "$(hash_of work/public)" >>about

    key_like "$pki/sa.key" >work/private
    openssl pkey -in work/private -pubout >work/public
    stage_pair sa.pub sa.key
    key_id "$pki/sa.key" >old.kid
fi
rm -r work
accept_set
