# Restores what this run has replaced. etcd's data is never copied. Needs switch.sh and endServers.sh.
has_backup || exit 0
rm -f "$backup/prepared"
if [[ " ${restarts[*]} " == *" control-plane "* ]]; then
    timeout 120 systemctl stop kubelet
    # They serve nobody, and must not answer the readiness check of their successors.
    end_servers 'kube-apiserver|kube-controller-manager|kube-scheduler' 5
fi
replace_all "$backup/files"
switch_to "$backup/release"
