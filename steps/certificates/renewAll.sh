# renew_all: makes every certificate anew that kubeadm has made for this host; of others it says that they are not here.
# Needs chain.sh and embed.sh of a rotation, which also repair what a failed renewal has written.
renew_all() {
    local authorities=${ca_directory:-/etc/kubernetes/pki} status=0
    timeout 120 kubeadm certs renew all --config "$configuration" || status=$?
    append_chain "$authorities/apiserver.crt" "$authorities" || return
    append_chain "$authorities/etcd/server.crt" "$authorities/etcd" || return
    [ ! -e "$authorities/signer.pem" ] || embed_authorities "$authorities" || return
    sync && return $status
}
