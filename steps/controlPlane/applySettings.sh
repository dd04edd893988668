# Applies changed settings to a control plane's static pods, and rolls them back if one does not come up. Part of member.sh.
components=(kube-apiserver kube-controller-manager kube-scheduler)
applying=/etc/kubernetes/quorate/applying
previous=/etc/kubernetes/quorate/previous-manifests

write_manifests() { with_proxy limited 120 kubeadm init phase control-plane all --config "$kubernetes/quorate/cluster.yaml"; }

manifest_sum() { sha256sum <"$kubernetes/manifests/$1.yaml" | cut -d' ' -f1; }

# A line for each component, durable before its manifest is written: when, and what it was until then. A turn that broke off
# leaves its lines, so whoever finishes it waits for the same components.
note_manifests() {
    local component
    for component in "${components[@]}"; do printf '%s %s %s\n' "$component" "$(date +%s)" "$(manifest_sum "$component")"; done >>"$applying"
    sync -d "$applying"
}

# was_written COMPONENT: its manifest is not what it was before one of the noted moments.
was_written() { awk -v component="$1" -v now="$(manifest_sum "$1")" '$1 == component && $3 != now { seen = 1 } END { exit !seen }' "$applying"; }

# runs_as_written COMPONENT: when its newest process began, its manifest was what it is now.
runs_as_written() {
    local pid began from
    pid=$(pgrep -n -f "^$1 ") || { echo "$1 is not running"; return 1; }
    began=$(($(date +%s) - $(ps -o etimes= -p "$pid")))
    from=$(awk -v component="$1" -v began="$began" '$1 == component && $2 > began { print $3; exit }' "$applying")
    [ "${from:-$(manifest_sum "$1")}" = "$(manifest_sum "$1")" ] || { echo "$1 still runs with the previous settings"; return 1; }
}

read_recorded() {
    as_admin kubectl --namespace kube-system get configmap kubeadm-config --ignore-not-found -o 'jsonpath={.data.ClusterConfiguration}' | recorded_release | keep recorded
}

# Only `quorate upgrade` changes the versions in it, once all control planes run them.
upload_configuration() {
    local file=$kubernetes/quorate/cluster.yaml
    if [ -e "$kubernetes/quorate/formed" ]; then
        wait_for 60 "the cluster to report its versions" read_recorded
        with_release "$private/recorded" <"$file" | keep upload.yaml
        file=$private/upload.yaml
    fi
    limited 120 kubeadm init phase upload-config all --config "$file"
}

# An interrupted step has kept those that worked, unless an upgrade has replaced them since.
keep_manifests() {
    local component release
    release=$(cat "$active_release" 2>/dev/null) || release=none
    [ ! -e "$applying" ] || [ "$(cat "$previous/release" 2>/dev/null)" != "$release" ] || return 0
    rm -f "$previous/release"
    mkdir -p "$previous"
    for component in "${components[@]}"; do
        [ -e "$kubernetes/manifests/$component.yaml" ] || continue
        cp -p "$kubernetes/manifests/$component.yaml" "$previous"
        sync -d "$previous/$component.yaml"
    done
    printf '%s\n' "$release" >"$previous/release"
    sync -d "$previous/release"
}

is_healthy() {
    runs_as_written "$1" || return
    case $1 in
        # A setting can leave the server ready, and lock everybody out.
        kube-apiserver) local_api_ready && { [ ! -e "$kubernetes/quorate/formed" ] || as_admin kubectl --server "https://$address:6443" get --raw /api/v1/namespaces/kube-system; } ;;
        kube-controller-manager) curl --fail --silent --show-error --max-time 2 --insecure https://127.0.0.1:10257/healthz ;;
        kube-scheduler) curl --fail --silent --show-error --max-time 2 --insecure https://127.0.0.1:10259/healthz ;;
    esac
}

# crash_log COMPONENT: prints the log of its new pod, if that has restarted twice. kubelet names a log after the restart count.
crash_log() {
    local log
    for log in /var/log/pods/kube-system_"$1"-*/"$1"/{[2-9],[1-9][0-9]*}.log; do
        [[ -s $log && ${log%/*/*} -nt $applying ]] || continue
        printf '%s' "$log"
        return
    done
    return 1
}

is_decided() { is_healthy "$1" || crash_log "$1" >/dev/null; }

# roll_back COMPONENT: the one that failed.
roll_back() {
    local component crashed said=
    if crashed=$(crash_log "$1"); then said=$(tail -n 5 "$crashed" | cut -d' ' -f4- | cut -c1-400); fi
    note_manifests
    for component in "${components[@]}"; do
        [ -e "$previous/$component.yaml" ] || continue
        cp -p "$previous/$component.yaml" "$kubernetes/manifests/.$component.quorate"
        sync -d "$kubernetes/manifests/.$component.quorate"
        mv -f "$kubernetes/manifests/.$component.quorate" "$kubernetes/manifests/$component.yaml"
    done
    echo "rolling back; $1 logged: $said"
    for component in "${components[@]}"; do wait_for 180 "$component to be healthy after the rollback" is_healthy "$component"; done
    rm -f "$applying" "$restart_anyway"
    rm -rf "$previous"
    settle
    refuse "$1 did not become healthy with the new settings, so this control plane was rolled back; correct the configuration and run pulumi up again${said:+. Its log ends with:
$said}"
}

# is_dispensable: another API server is ready, or this one is not.
is_dispensable() {
    local other
    for other in "${other_servers[@]}"; do ! api_ready "$other" || return 0; done
    ! local_api_ready
}

# The operator's word that these settings repair the other API servers.
restart_anyway=/run/quorate-restart-anyway

# A control plane that has only just joined serves nobody yet, and those that follow it have not joined.
refuse_last_server() {
    local deadline=$((SECONDS + settling))
    [[ -e $kubernetes/quorate/formed && ${#other_servers[@]} -gt 0 && ! -e $restart_anyway ]] || return 0
    ! is_pending "control plane joined" || return 0
    until is_dispensable; do
        [ $SECONDS -lt $deadline ] ||
            refuse "this is the only API server that is ready, so its settings were not applied; bring back one of ${other_servers[*]} first. If this change is the repair, accept an API outage: run \`touch $restart_anyway\` on $name, then pulumi up again"
        sleep 1
    done
}

apply_settings() {
    local component
    refuse_last_server
    keep_manifests
    note_manifests
    write_manifests
    for component in "${components[@]}"; do
        was_written "$component" || continue
        changed "$component settings"
        (wait_for 180 "$component to run with the new settings" is_decided "$component") || roll_back "$component"
        ! crash_log "$component" >/dev/null || is_healthy "$component" || roll_back "$component"
    done
    renew_serving_certificate
    wait_for 180 "this API server to be ready" local_api_ready
    # What joins and upgrades read; equal on all control planes.
    upload_configuration
    printf '%s\n' "$configuration" >"$kubernetes/quorate/applied"
    rm -rf "$previous"
    rm -f "$applying" $restart_anyway
}
