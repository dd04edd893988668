# Inputs: snapshots
# Includes: ../apiServer/apiFlag.sh

# Prints the keys of describe.sh from the static pod manifests, for a control plane whose servers may be down. Needs apiFlag.sh and $snapshots.
manifests=/etc/kubernetes/manifests
[ -f "$manifests/kube-apiserver.yaml" ] || exit 0

# certificate FILE: without the private key that may follow it.
certificate() { sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$1" 2>/dev/null | base64 -w0; }
# version COMPONENT: from the tag of its image.
version() { sed -n 's/^[ -]*image: [^@]*:\(v\?[0-9]\+\.[0-9]\+\.[0-9]\+\).*/\1/p' "$manifests/$1.yaml" | head -n 1; }

echo "api yes"
echo "api.version $(version kube-apiserver)"
for name in advertise-address secure-port client-ca-file etcd-servers etcd-certfile etcd-keyfile encryption-provider-config; do
    echo "api.$name $(api_flag "$name")"
done
echo "kubelet-certificate $(certificate /var/lib/kubelet/pki/kubelet-client-current.pem)"
echo "server $(sed -n 's/^ *server: *//p' /etc/kubernetes/admin.conf 2>/dev/null | tr -d "\"'" | head -n 1)"
# shellcheck disable=SC2012 # quorate names these files.
newest=$(ls -t "$snapshots"/*.json 2>/dev/null | head -n 1)
[ -z "$newest" ] || grep -m 1 '' "$newest" | sed -n 's/.*"cluster":"\([^"]*\)".*"caHash":"\([^"]*\)".*/snapshot.\2 \1/p'
[ ! -S /run/crio/crio.sock ] || echo "runtime cri-o"
[ ! -S /run/cri-dockerd.sock ] || echo "runtime docker"

[ -f "$manifests/etcd.yaml" ] || exit 0
echo "etcd yes"
echo "etcd.version $(version etcd)"
for name in data-dir listen-client-urls trusted-ca-file peer-cert-file peer-key-file initial-cluster; do
    echo "etcd.$name $(api_flag "$name" etcd)"
done
ca=$(api_flag trusted-ca-file etcd)
[ ! -f "${ca%/*}/healthcheck-client.crt" ] || echo "etcd.healthcheck-client ${ca%/*}/healthcheck-client"
