# Inputs: backup is_serving kubelet_return pki renews
# Includes: ../retry.sh ../ownServers.sh ../endServers.sh kubeadm.sh ../keys/chain.sh
# Requires: ../release/backup.sh

# Puts the prepared files in place, and renews a control plane's certificates as `kubeadm upgrade` does. Its kubelet is stopped.
# Needs backup.sh, kubeadm.sh, chain.sh and endServers.sh.
is_prepared || { echo "this run has not prepared the host" >&2; exit 1; }
while read -r path; do
    cmp -s "$path" "$backup/files$path" || cmp -s "$path" "$backup/next$path" ||
        { echo "$path was edited during the upgrade; resume to carry that edit over" >&2; exit 1; }
done < <(find "$backup/next" -type f -printf '/%P\n')
# The timer would restart the etcd member with its new manifest at a time that no health gate has checked.
timeout 120 systemctl stop "$kubelet_return.timer" 2>/dev/null || :

if [ ! -e "$backup/activated" ]; then
    for path in "$pki"/{apiserver*,front-proxy-client,etcd/{server,peer,healthcheck-client}}.{crt,key} /etc/kubernetes/{admin,super-admin,controller-manager,scheduler}.conf; do
        if $renews && [ -e "$path" ]; then cp -p --parents "$(realpath "$path")" "$backup/files"; fi
    done
    timeout 300 sync -f "$backup"
    touch "$backup/activated"
    sync -f "$backup"
fi

if $renews && [ ! -e "$backup/renewed" ]; then
    # It skips the certificates of an external CA. etcd reads its own at every handshake, but kube-vip reads admin.conf only once.
    run_kubeadm certs renew all --config "$backup/kubeadm.yaml" >/dev/null
    append_chain "$pki/apiserver.crt" "$pki"
    $is_serving || end_servers '([^ ]*/)?kube-vip' 10 || exit 1
    timeout 300 sync -f "$pki"
    touch "$backup/renewed"
fi
replace_all "$backup/next"
timeout 300 sync -f /etc/kubernetes /var/lib/kubelet
