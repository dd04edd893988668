# Starts a founding control plane, together with all the others; a later one joins in its turn. Needs steps.sh, secrets.sh, founders.sh.
cd /etc/kubernetes/quorate
if [ ! -e member ] && is_founder; then
    changed "control plane founded"
    mkdir -p /var/log/kubernetes/audit
    chmod 0700 /var/log/kubernetes/audit /var/lib/etcd
    open_private
    filled founding.yaml "@INITIAL_CLUSTER@=$founding" "@ETCD_TOKEN@=$etcd_token" | keep founding.yaml
    install_declared
    with_proxy limited 600 kubeadm init --config "$private/founding.yaml" --skip-phases="$skipped_phases"
    printf '%s\n' "$configuration" >applied
    touch member
elif [ ! -e formed ] && [ ! -d /var/lib/etcd/member ] && [ "$(cat applied 2>/dev/null)" != "$configuration" ] && is_founder; then
    # A wrong flag has kept etcd from starting, and there is no cluster yet for `quorate upgrade` to change.
    changed "etcd settings"
    open_private
    filled founding.yaml "@INITIAL_CLUSTER@=$founding" "@ETCD_TOKEN@=$etcd_token" | keep founding.yaml
    with_proxy limited 120 kubeadm init phase etcd local --config "$private/founding.yaml"
fi
