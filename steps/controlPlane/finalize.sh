# The last touch on a control plane of a formed cluster: its kubelet rotates its client certificate, as kubelets that joined
# do already, and what only the founding needed goes, or snapshots that nobody wants any more. Needs steps.sh.
cd /etc/kubernetes
admin_has_rights() { timeout 15 kubectl --kubeconfig admin.conf --request-timeout 10s auth can-i '*' '*' --all-namespaces; }

touch quorate/formed
if grep -q client-certificate-data kubelet.conf; then
    wait_for 180 "the kubelet's own certificate to be issued" test -e /var/lib/kubelet/pki/kubelet-client-current.pem
    changed "kubelet certificate rotation"
    limited 60 kubeadm init phase kubelet-finalize enable-client-cert-rotation --config quorate/cluster.yaml
fi

# Its holder passes every authorization. kubeadm needs it once, to give admin.conf its rights; upgrades and renewals do
# without, as on control planes that joined. A new one: kubeadm init phase kubeconfig super-admin.
if [ -e super-admin.conf ]; then
    wait_for 60 "admin.conf to have its RBAC permissions" admin_has_rights
    changed "super-admin.conf removed"
    rm -f super-admin.conf
fi
for file in token etcd-token; do
    [ -e "quorate/$file" ] || continue
    changed "$file of the founding removed"
    rm -f "quorate/$file"
done

# quorate reconcile must not repeat a step that no longer runs on this host.
for other in "${retired[@]}"; do rm -f "$baseline/$other".{list,sh}; done

if [ "$snapshots" = false ] && [ -e /usr/local/lib/quorate/snapshot ]; then
    changed "snapshots ended"
    limited 60 systemctl disable --now quorate-snapshot.timer
    limited 60 systemctl stop quorate-snapshot.service
    limited 60 /usr/local/lib/quorate/snapshot retire
    rm -f /usr/local/lib/quorate/snapshot
fi

if [ "$has_approver" = false ] && [ -e /usr/local/lib/quorate/approver ]; then
    changed "approver stopped"
    limited 60 systemctl disable --now quorate-approver.service
    rm -f /usr/local/lib/quorate/approver
fi
