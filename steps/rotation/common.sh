# Inputs: encryption_file id rotation

# What the scripts of a rotation share. The directory $rotation exists on a host from the start of a rotation until its end:
#
#   about                   its format, ID and scope, the new key generation, and the hash of the new CA
#   trust/ switch/ retire/  the files of each stage: pki/ and encryption.yaml. A host has only those that its role needs
#   old.crt, old.kid        the old CAs, and the ID of the old service account key
#   applied, done           the last stage whose files may be in place, and the last one that was verified
stages=(trust switch retire)

# about KEY
about() { sed -n "s/^$1 //p" "$rotation/about"; }

# require_rotation: a run that is resumed late must not touch the files of a later rotation.
require_rotation() {
    [ "$(about id 2>/dev/null)" = "${id:?}" ] && return
    echo "this host does not take part in rotation $id; run quorate abort, then quorate status" >&2
    exit 1
}

# install_file SOURCE PATH: atomically. An existing file keeps its owner and mode.
install_file() {
    local path
    path=$(realpath -m "$2")
    ! cmp -s "$1" "$path" || return 0
    rm -f "$path.new"
    if [ -e "$path" ]; then cp -p "$path" "$path.new"; fi &&
        (umask 077; cat "$1" >"$path.new") && sync -d "$path.new" && mv -f "$path.new" "$path"
}

# note NAME VALUE
note() { echo "$2" >"$rotation/$1.new" && sync -d "$rotation/$1.new" && mv -f "$rotation/$1.new" "$rotation/$1" && sync -d "$rotation"; }

# hash_of CERTIFICATE: of its public key, in kubeadm's notation.
hash_of() { openssl x509 -in "$1" -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum | sed 's/ .*//; s/^/sha256:/'; }

# accept_set: makes the complete directory $rotation.new this host's rotation.
accept_set() {
    [ ! -e "$encryption_file" ] || sha256sum <"$encryption_file" >"$rotation.new/encryption.before"
    sync -f "$rotation.new"
    mv -T "$rotation.new" "$rotation"
}
