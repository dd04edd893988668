# Inputs: backup restarts
# Requires: ../endServers.sh backup.sh

# Starts a rollback, or exits if this run has changed nothing. Needs backup.sh and endServers.sh.
has_backup || exit 0
rm -f "$backup/prepared"
if [[ " ${restarts[*]} " == *" control-plane "* ]]; then
    timeout 120 systemctl stop kubelet
    # kubelet deletes the logs of the static pods that it replaces.
    install -d -m 0700 /var/log/quorate/rolled-back || :
    cp -r /var/log/pods/kube-system_{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}-* /var/log/quorate/rolled-back 2>/dev/null || :
    # They serve nobody, and must not answer the readiness check of their successors.
    end_servers 'kube-apiserver|kube-controller-manager|kube-scheduler' 5 || exit 1
fi
