# Inputs: addons
# Includes: release.sh

# Prints the versions in kubeadm's ClusterConfiguration, and the image of each add-on. Needs release.sh.
set -euo pipefail
api() { timeout 30 kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system "$@"; }
api get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' | recorded_release | sed 's/^/recorded /'
api get "${addons[@]}" --ignore-not-found --no-headers -o 'custom-columns=:.metadata.name,:.spec.template.spec.containers[0].image' |
    awk '{ print "image", $1 "=" $2 }'
