# Renews everything that kubeadm knows of, then ends the etcd member, if there is one: kubelet, which is stopped, starts it again with its new
# certificates. The others are stopped already (kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs, "Manual certificate
# renewal"). Needs renewAll.sh and asPod.sh.
timeout 120 systemctl is-active --quiet kubelet && { echo "kubelet is running; expected it to be stopped" >&2; exit 1; }
renew_all || exit 1
restart_member "$seconds"
