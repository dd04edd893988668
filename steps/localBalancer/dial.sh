# Has the kubelet of a node dial another server; its certificates and its containers stay. Needs steps.sh and restartGate.sh.
kubeconfig=/etc/kubernetes/kubelet.conf
is_well() { curl --fail --silent --show-error --max-time 2 http://127.0.0.1:10248/healthz; }

# api_answers SERVER [NAME]: as the kubelet will ask, with the cluster's CA, and by that name in the certificate.
api_answers() {
    local at=${1#https://}
    curl --fail --silent --show-error --max-time 3 --cacert /etc/kubernetes/pki/ca.crt --connect-to "::$at" "https://${2:-${at%:*}}/readyz"
}

# told SERVER [NAME]: the kubeconfig with that server. kubeadm writes one cluster into it, and kubelet keeps what is there when it
# renews its certificate.
told() {
    awk -v server="$1" -v name="${2:-}" '
        /^    tls-server-name: / { next }
        /^    server: / { print "    server: " server; if (name != "") print "    tls-server-name: " name; next }
        { print }' "$kubeconfig"
}

dial() { # dial SERVER [NAME]
    local staged
    wait_for 120 "the API to be ready at $1" api_answers "$@"
    if [ "$(told "$@")" != "$(<"$kubeconfig")" ]; then
        keep_previous kubelet.service "$kubeconfig"
        staged=$(staged_beside "$kubeconfig")
        (umask 077; told "$@" >"$staged")
        sync -d "$staged"
        changed "$kubeconfig"
        mv -f "$staged" "$kubeconfig"
    fi
    # One that somebody has stopped reads it when it is started.
    if is_changed "$kubeconfig" && was_running kubelet.service; then
        restart_safely kubelet.service is_well
    fi
    drop_previous
}
