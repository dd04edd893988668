# api_flag NAME [COMPONENT]: the value of --NAME in the manifest of the API server or of another component, even while that is down.
api_flag() { sed -n "s/^ *- [\"']\?--$1=\([^\"' ]*\).*/\1/p" "/etc/kubernetes/manifests/${2:-kube-apiserver}.yaml" 2>/dev/null | tail -n 1; }
