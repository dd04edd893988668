# Joins a host to the cluster with kubeadm. Needs steps.sh, release.sh, secrets.sh.

read_configuration() {
    timeout 30 kubectl --kubeconfig "$private/discovery.conf" --namespace kube-system get configmap kubeadm-config \
        -o 'jsonpath={.data.ClusterConfiguration}' | recorded_release | keep recorded
}

# A new host gets the declared release, which the cluster runs only after `quorate upgrade`.
refuse_other_release() {
    local other
    [ -e "$active_release" ] || return 0
    wait_for 60 "the cluster to report its versions" read_configuration
    other=$(grep -vxFf "$active_release" "$private/recorded") || return 0
    refuse "the cluster runs ${other//$'\n'/ and }, not the declared versions; run quorate upgrade, or declare the versions that run, then run pulumi up again"
}

# join_cluster AUTHORITY [SKIPPED_PHASE]: with the token in $token and the CA's certificate in a file. A join that broke off goes on: once the
# kubelet has its own certificate its node is there, which kubeadm would take for another machine of that name.
join_cluster() {
    local skipped=preflight${2:+,$2}
    keep discovery.conf <<CONF
apiVersion: v1
kind: Config
current-context: join
clusters: [{name: cluster, cluster: {server: "https://$endpoint", certificate-authority-data: $(base64 -w0 <"$1")}}]
users: [{name: joining, user: {token: "$token"}}]
contexts: [{name: join, context: {cluster: cluster, user: joining}}]
CONF
    refuse_other_release
    filled /etc/kubernetes/quorate/join.yaml "@BOOTSTRAP_TOKEN@=$token" | keep join.yaml
    if [ -e /etc/kubernetes/kubelet.conf ]; then
        skipped+=,kubelet-start
    elif [ -e /etc/kubernetes/bootstrap-kubelet.conf ]; then
        # It may be about to get its certificate with the token of the broken join.
        limited 60 systemctl stop kubelet
    fi
    with_proxy limited 900 kubeadm join --config "$private/join.yaml" --skip-phases="$skipped"
}
