# Inputs: corefile_loaded corefile_sha256 pending pod_network ask_network()
# Requires: applyObjects.sh ../release/inSystem.sh ../release/rolloutCanary.sh ../retry.sh ../steps.sh

# Verifies changes to flannel and CoreDNS on a cluster that runs them. Needs applyObjects.sh, retry.sh, rolloutCanary.sh and ask_network.
image_field='{.spec.template.spec.containers[0].image}'
coredns_note='image of CoreDNS, previously '

live_field() { retry 120 1 in_system get "$1" --ignore-not-found -o "jsonpath=$2"; }

# prints_nothing COMMAND...: its output is kept in $lacking.
# shellcheck disable=SC2317 # called by retry
prints_nothing() {
    lacking=$("$@") || lacking="a request to the API failed"
    [ -z "$lacking" ]
}

# dns_pods: prints the name, node and address of each ready one.
# shellcheck disable=SC2317 # called by retry
dns_pods() {
    in_system get pods -l k8s-app=kube-dns --no-headers -o 'custom-columns=:.metadata.name,:.spec.nodeName,:.status.podIP,:.status.conditions[?(@.type=="Ready")].status,:.metadata.deletionTimestamp' |
        awk '$4 == "True" && $5 == "<none>" { print $1, $2, $3 }'
}

# shellcheck disable=SC2317 # called by retry
network_failures() {
    local found targets
    found=$(dns_pods) || return
    mapfile -t targets < <(awk 'NF { print "kube-system/" $1, $3, 53 }' <<<"$found")
    ask_network "${targets[@]}"
}

# shellcheck disable=SC2317 # called by retry
flannel_failures() {
    local found
    found=$(advance_canary flannel "$1" "$2") || return
    grep . <<<"$found" || network_failures
}

# shellcheck disable=SC2317 # called by retry
coredns_failures() {
    local found
    found=$(in_system rollout status deployment/coredns --watch=false) || return
    grep -v -e 'successfully rolled out$' -e '^$' <<<"$found" || network_failures
}

# shellcheck disable=SC2317 # called by retry
pods_with_other_corefile() {
    local found pod
    found=$(dns_pods) || return
    while read -r pod _; do
        [[ -z $pod || $(in_system logs "$pod" --tail=10000 | grep -o 'SHA512 = .*' | tail -n 1) == *" $corefile_loaded" ]] || echo "$pod has not loaded it"
    done <<<"$found"
}

# image_in MANIFEST KIND/NAME
image_in() { select_objects "$1" only "$2" | sed -n 's/^ *image: //p'; }

# before_change MANIFEST: of the objects that are about to be applied. Tries a new flannel, and notes what after_change verifies.
before_change() {
    local live wanted node
    # Of a run that was interrupted.
    end_canary || :
    if [ -n "$(select_objects "$1" only ConfigMap/coredns)" ]; then
        live=$(live_field configmap/coredns '{.data.Corefile}')
        [[ -z $live || $(sha256sum <<<"$live") == "$corefile_sha256 "* ]] || changed Corefile
    fi
    # Without a DNS pod, such as in a new cluster, every image would fail.
    live=$(live_field deployment/coredns '{.status.availableReplicas}')
    [ -n "$live" ] || return 0

    live=$(live_field daemonset/flannel "$image_field")
    wanted=$(image_in "$1" DaemonSet/flannel)
    if [[ -n $live && -n $wanted && $live != "$wanted" ]]; then
        node=$(sed -n 's/^host=//p' /var/lib/quorate/owner)
        retry 120 1 prints_nothing flannel_failures "$wanted" "$node" || {
            retry 60 1 end_canary
            refuse "$wanted does not work on $node, which was rolled back; no other node got it. Last seen: ${lacking//$'\n'/; }. Correct versions.flannel and run pulumi up again. To skip this check, first run kubectl -n kube-system set image daemonset/flannel flannel=$wanted"
        }
    fi
    live=$(live_field deployment/coredns "$image_field")
    wanted=$(image_in "$1" Deployment/coredns)
    [[ -n $wanted && $live != "$wanted" ]] || return 0
    # The policies of the operator's CNI plugin may drop the probes.
    [ "$pod_network" = true ] || prints_nothing network_failures || return 0
    changed "$coredns_note$live"
}

# after_change MANIFEST
after_change() {
    local previous wanted
    if is_changed "$coredns_note"; then
        previous=$(sed -n "s/^$coredns_note//p" "$pending" | tail -n 1)
        wanted=$(image_in "$1" Deployment/coredns)
        if [ "$previous" != "$wanted" ] && ! retry 180 1 prints_nothing coredns_failures; then
            # So that the next run does not take the previous image for an edit by hand.
            (umask 077; sed "s|image: $wanted\$|image: $previous|" "$1" >"$1.applied")
            retry 60 1 in_system set image deployment/coredns "coredns=$previous"
            refuse "$wanted does not work, so CoreDNS was rolled back. Last seen: ${lacking//$'\n'/; }. Correct versions.coredns and run pulumi up again"
        fi
    fi
    is_pending Corefile || return 0
    # kubelet updates a pod's ConfigMap when the pod changes, or else after up to 90 s. CoreDNS checks its file every 30 s.
    in_system annotate pods -l k8s-app=kube-dns --overwrite "quorate.dev/corefile=$corefile_sha256" || :
    retry 150 2 prints_nothing pods_with_other_corefile ||
        warn "the new Corefile is not in effect yet: ${lacking//$'\n'/; }; check kubectl -n kube-system logs -l k8s-app=kube-dns"
}
