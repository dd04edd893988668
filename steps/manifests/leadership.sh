# Inputs: address api_port restart_anyway
# Requires: serving.sh ../steps.sh

# Verifies a changed controller manager or scheduler as the leader: a standby instance is healthy without having started a controller.
# Needs steps.sh, serving.sh and $address.
lead_seconds=30
# On a busy host, another candidate can acquire the released Lease first.
max_transfers=8
# On the Lease: the hash of the last manifest that passed, so that leadership moves once for each change, not once for each host.
verified_annotation=quorate.dev/verified-manifest

# on_lease VERB COMPONENT ARGUMENT...
on_lease() { timeout 10 kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$address:${api_port:-6443}" --tls-server-name kubernetes --namespace kube-system "$1" lease "${@:2}"; }

# replace_holder COMPONENT FROM TO [SECONDS]: fails if the holder has changed meanwhile.
replace_holder() {
    local patch
    printf -v patch '{"op":"%s","path":"/spec/holderIdentity","value":"%s"},' test "$2" replace "$3"
    [ $# = 3 ] || patch+='{"op":"replace","path":"/spec/leaseDurationSeconds","value":'$4'}'
    on_lease patch "$1" --type=json --patch "[${patch%,}]" >/dev/null
}

# transfer_lease COMPONENT PID HOLDER SECONDS: a candidate's identity is random, so the Lease cannot be assigned to it. Instead a
# placeholder holds the Lease for its whole duration, within which the leader must step down. The local instance is paused meanwhile,
# so its next attempt is overdue when the Lease is released. If this script dies, the placeholder expires and systemd ends the pause.
transfer_lease() {
    local placeholder=quorate-transfer-$RANDOM seconds=$(($4 > 5 ? $4 : 5)) pause
    # The liveness probe allows 80 s.
    pause=$((seconds < 60 ? seconds : 60))
    replace_holder "$1" "$3" "$placeholder" $((seconds + 10)) || return
    ((seconds == pause)) || sleep $((seconds - pause))
    systemd-run --quiet --collect --on-active=$((pause + 10)) --timer-property=AccuracySec=1s kill -CONT "$2" && env kill -STOP "$2"
    sleep "$pause"
    replace_holder "$1" "$placeholder" ""
    env kill -CONT "$2"
}

newest_log() { stat -c '%Y %n' /var/log/pods/kube-system_"$1"-*/"$1"/*.log 2>/dev/null | sort -V | tail -n 1 | cut -d' ' -f2-; }

# verify_leader COMPONENT: succeeds once one process has renewed the Lease for lead_seconds, and is healthy. Prints why not.
verify_leader() {
    local sum lease duration renewed strategy verified holder now deadline process='' output='' last='' since='' transfers=0 exits=0 seen
    local fields="{.spec.leaseDurationSeconds}|{.spec.renewTime}|{.spec.strategy}|{.metadata.annotations.${verified_annotation//./\\.}}|{.spec.holderIdentity}"
    sum=$(sha256sum <"/etc/kubernetes/manifests/$1.yaml" | cut -d' ' -f1)
    for ((deadline = $(date +%s) + 120; (now = $(date +%s)) < deadline + ${duration:-0}; )); do
        if [[ -n $process && $process != "$(process_of "$1")" ]]; then
            # A slow etcd can cost any leader its Lease.
            if ((exits++ > 0)) || ! grep -qsi 'leaderelection lost' "$output"; then
                echo "$1 exited when it was made the leader. Its log ends with:"
                tail -n 5 "$output" | cut -d' ' -f4- | cut -c1-400
                return 1
            fi
            process='' last='' since=''
        fi
        if [ -z "$process" ] && seen=$(is_serving "$1" 2>&1); then process=$(process_of "$1") output=$(newest_log "$1"); fi
        if [ -n "$process" ] && seen="its Lease cannot be read" && lease=$(on_lease get "$1" -o "jsonpath=$fields"); then
            IFS='|' read -r duration renewed strategy verified holder <<<"$lease"
            [ "$verified" != "$sum" ] || return 0
            [ -z "$strategy" ] || { warn "$1 was not verified as the leader, because it uses coordinated leader election"; return 0; }
            seen="its Lease is held by ${holder:-nobody}, and was renewed at $renewed"
            if [ "${holder%_*}" != "$(uname -n)" ]; then
                ((transfers++ < max_transfers)) || break
                transfer_lease "$1" "${process%@*}" "$holder" "${duration:-0}"
                deadline=$(($(date +%s) + 120)) renewed='' since=''
            # Only a renewal tells this process from its predecessor.
            elif [[ -n $last && $renewed != "$last" ]] && ((now - ${since:=$now} >= lead_seconds)) && seen=$(is_serving "$1" 2>&1); then
                on_lease annotate "$1" --overwrite "$verified_annotation=$sum" >/dev/null
                return 0
            fi
            last=$renewed
        fi
        sleep 2
    done
    echo "$1 did not lead for $lead_seconds s: ${seen//[[:cntrl:]]/ }. To skip this check, run \`touch $restart_anyway\` on this host"
    return 1
}

# verify_leaders COMPONENT...: concurrently. Prints the failures.
verify_leaders() {
    local component job started=() status=0
    for component; do
        ! is_overridden || { warn "$component was not verified as the leader, because $restart_anyway exists"; continue; }
        (failure=$(verify_leader "$component") || { echo "$failure"; exit 1; }) &
        started+=($!)
    done
    for job in "${started[@]}"; do wait "$job" || status=1; done
    return $status
}
