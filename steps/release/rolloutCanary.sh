# Inputs: api_port
# Includes: inSystem.sh

# Runs a DaemonSet's new image in one pod, on this host's node, before the DaemonSet gets it. Needs inSystem.sh.
#
# A pod's image can be changed in place, and the controller does not revert that. So an interruption leaves the DaemonSet as it was,
# and deleting the pod restores its image. The label's value is the time of the change, by this host's clock. The restart
# count cannot identify the new container: after an etcd restore, kubelet may count from 0 again.
canary_label=quorate.dev/canary

# advance_canary DAEMONSET IMAGE NODE [DELETED_POD]: prints what is lacking; nothing when the new image works, or the DaemonSet skips
# this node. A node that had a pod is not skipped, whatever the DaemonSet's status says.
advance_canary() {
    local found pod uid container image since restarts started ready deleted desired scheduled
    local status=':.status.containerStatuses[0]'
    found=$(in_system get pods -l pod-template-generation --field-selector "spec.nodeName=$3" --no-headers -o "custom-columns=:.metadata.ownerReferences[0].name,:.metadata.name,:.metadata.uid,:.spec.containers[0].name,:.spec.containers[0].image,:.metadata.labels.${canary_label//./\\.},$status.restartCount,$status.state.running.startedAt,$status.ready,:.metadata.deletionTimestamp") || return
    read -r _ pod uid container image since restarts started ready deleted <<<"$(awk -v name="$1" '$1 == name' <<<"$found")"
    if [ -z "$pod" ]; then
        found=$(in_system get "daemonset/$1" --no-headers -o 'custom-columns=:.status.desiredNumberScheduled,:.status.currentNumberScheduled') || return
        read -r desired scheduled <<<"$found"
        [[ -z ${4-} && $desired == "$scheduled" ]] || echo "$1 has no pod on $3"
    elif [[ $deleted != "<none>" || $restarts == "<none>" ]]; then
        echo "$pod on $3 is being replaced"
    elif [ "$image" != "$2" ]; then
        since=$(date +%s)
        in_system patch pod "$pod" -p "{\"metadata\":{\"labels\":{\"$canary_label\":\"$since\"}},\"spec\":{\"containers\":[{\"name\":\"$container\",\"image\":\"$2\"}]}}" >/dev/null || return
        echo "$pod on $3 restarts with $2"
    elif [[ $ready != true || $started == "<none>" ]] || (($(date -d "$started" +%s) < ${since/<none>/0})); then
        echo "$pod on $3 does not run $2"
    elif (($(date +%s) - $(date -d "$started" +%s) < 5)); then
        echo "$pod on $3 has run $2 for less than 5 s"
    # The previous container's rules and routes outlive it, so traffic alone says nothing about the new one.
    elif [ "$1" = kube-proxy ]; then
        forwards_new_service "$pod" "$uid" "$restarts" || echo "$pod on $3 does not forward a new Service"
    # flannel writes this file once it has set its node up. The start time is recorded just after the start.
    elif (($(stat -c %Y /run/flannel/subnet.env 2>/dev/null || echo 0) + 2 < $(date -d "$started" +%s))); then
        echo "$pod on $3 has not written /run/flannel/subnet.env"
    fi
}

# forwards_new_service POD UID RESTARTS: through a Service for the API servers, which is deleted with the pod.
forwards_new_service() {
    local address
    address=$(
        in_system apply -o 'jsonpath={.spec.clusterIP}' -f - <<SERVICE
apiVersion: v1
kind: Service
metadata:
  name: quorate-canary-${2:0:8}-$3
  ownerReferences: [{ apiVersion: v1, kind: Pod, name: $1, uid: "$2" }]
spec:
  selector: { component: kube-apiserver }
  ports: [{ port: 443, targetPort: ${api_port:-6443} }]
SERVICE
    ) || return
    curl --max-time 2 --silent --insecure --noproxy '*' --output /dev/null "https://$address/livez"
}

# end_canary: the DaemonSet recreates the pod with its own image.
end_canary() { in_system delete pods -l "$canary_label" --grace-period=5 --timeout=20s --ignore-not-found; }
