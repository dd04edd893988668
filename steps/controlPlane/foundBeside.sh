# Starts a control plane while the cluster is founded, together with all the others, beside etcd on hosts of its own: no member
# comes with it, so any of them may be there from the beginning. Needs steps.sh, etcdCertificates.sh.
cd /etc/kubernetes/quorate
if [ ! -e member ]; then
    [ -s founding ] || refuse "the cluster's identity is not on this host; run pulumi up again without --target"
    if [ "$(<founding)" != none ]; then
        changed "control plane founded"
        mkdir -p -m 0700 /var/log/kubernetes/audit
        make_etcd_certificates etcd-healthcheck-client apiserver-etcd-client
        install_declared
        with_proxy limited 600 kubeadm init --config founding.yaml --skip-phases="$skipped_phases"
        printf '%s\n' "$configuration" >applied
        touch member
    fi
fi
