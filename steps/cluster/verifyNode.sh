# Inputs: dns_address dns_question has_certificate pod_network
# Requires: dnsAnswers.sh ../steps.sh

# What only a node can verify of itself. Needs steps.sh and dnsAnswers.sh.

# The reply of a pod on the same node crosses only the bridge, so it is lost without br_netfilter, while the host's own
# queries succeed. CoreDNS queries its own Service until it has almost certainly reached itself.
pods_reach_services() {
    local logs uid pid
    for logs in /var/log/pods/kube-system_coredns-*; do
        uid=${logs##*_}
        for pid in $(pgrep -x coredns); do
            grep -qs "pod${uid//-/[-_]}" "/proc/$pid/cgroup" || continue
            nsenter --target "$pid" --net bash -c "$(declare -p dns_address dns_question; declare -f dns_answers)
                for _ in {1..10}; do dns_answers || exit; done" || return
        done
    done
}

[ "$pod_network" = false ] ||
    wait_for 60 "a pod to reach a Service on its own node; check that net.bridge.bridge-nf-call-iptables is 1" pods_reach_services
[ "$has_certificate" = false ] ||
    wait_for 120 "kubelet's serving certificate; see kubectl get csr, and quorate-approver.service on the control planes" \
        test -e /var/lib/kubelet/pki/kubelet-server-current.pem
