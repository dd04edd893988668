# api_flag NAME: the value of --NAME in the API server's manifest, which is there also while the server is down.
api_flag() { sed -n "s/^ *- [\"']\?--$1=\([^\"' ]*\).*/\1/p" /etc/kubernetes/manifests/kube-apiserver.yaml 2>/dev/null | tail -n 1; }
