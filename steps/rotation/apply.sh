# Inputs: encryption_file pki rotation stage stages
# Includes: common.sh ../hostLock.sh ../manifests/write.sh ../keys/embed.sh

# Puts the files of a stage in place; the renewal that follows restarts whatever reads them. A host that dies in between has files of
# two neighboring stages, which trust each other. Needs common.sh, embed.sh and write.sh.
set -euo pipefail
require_rotation
applied=$(cat "$rotation/applied" 2>/dev/null) || :
if [[ -n $applied && ${stages[*]} == *"$stage "*"$applied"* ]]; then
    echo "this host is already at the stage $applied, and cannot return to $stage; run quorate abort, then quorate status" >&2
    exit 1
fi
note applied "$stage"
from=$rotation/$stage

[ ! -e "$from/encryption.yaml" ] || install_file "$from/encryption.yaml" "$encryption_file"
[ -d "$from/pki" ] || exit 0
# The controller manager exits if its signer's file has two CAs.
if [ -e "$from/pki/signer.pem" ]; then
    install_file "$from/pki/signer.pem" "$pki/signer.pem"
    override_signer signer.pem
fi
for file in sa.pub sa.key {etcd/,}cross.pem {etcd/,front-proxy-,}ca.{crt,key}; do
    [ ! -e "$from/pki/$file" ] || install_file "$from/pki/$file" "$pki/$file"
done
if [[ $stage == retire && -e $pki/signer.pem ]]; then
    override_signer ca.crt
    rm "$pki/signer.pem"
fi
[ "$stage" != retire ] || rm -f "$pki/etcd/cross.pem"
embed_authorities "$pki"
sync -f "$pki"
