# api_flag NAME [COMPONENT]: the value of --NAME in the manifest of the API server or of another component, even while that is down, or
# a restore holds its manifest.
api_flag() {
    local name=${2:-kube-apiserver}
    { cat /etc/kubernetes/{"quorate/$name-manifest.yaml","manifests/.$name.yaml.held","manifests/$name.yaml"} 2>/dev/null || :; } |
        sed -n "s/^ *- [\"']\?--$1=\([^\"' ]*\).*/\1/p" | tail -n 1
}
# etcd_prefix: the directory of the API server's keys in etcd, without a final slash.
etcd_prefix() { realpath -ms "/$(api_flag etcd-prefix | grep . || echo registry)" | sed 's|/$||'; }
