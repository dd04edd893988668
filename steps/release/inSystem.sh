# in_system ARGUMENT...: kubectl in kube-system, on a control plane.
in_system() { timeout 30 kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system "$@"; }
