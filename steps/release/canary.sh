# Inputs: address api_port name

# A write, a read, a watch and a pod log through this control plane's own API server.
set -euo pipefail
api() { timeout 20 kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$address:$api_port" --tls-server-name kubernetes --namespace kube-system "$@"; }
fail() { echo "$1 through this API server failed" >&2; exit 1; }
object=quorate-upgrade-$name
path=/api/v1/namespaces/kube-system/configmaps

api delete configmap "$object" --ignore-not-found --wait=false >/dev/null || fail "a write"
version=$(api create configmap "$object" -o 'jsonpath={.metadata.resourceVersion}') || fail "a write"
api get --raw "$path/$object" >/dev/null || fail "a read"
api delete --raw "$path/$object" >/dev/null || fail "a write"
events=$(api get --raw "$path?watch=1&timeoutSeconds=1&resourceVersion=$version&fieldSelector=metadata.name%3D$object") || fail "a watch"
[[ $events == *'"DELETED"'* ]] || fail "a watch"
api logs "kube-apiserver-$name" --tail 1 >/dev/null || fail "a pod log"
