# Runs the recorded $steps again, as pulumi up would, and starts $units. Needs release.sh, retry.sh, ownServers.sh, manifests.sh,
# podSubnet.sh and rebuild_pod_network.
set -euo pipefail
baseline=/var/lib/quorate/baseline
# Where edits are saved. The steps revert edits only if it is set (steps.sh).
QUORATE_REVERT=/var/lib/quorate/edits/$(date -u +%Y%m%dT%H%M%SZ)
export QUORATE_REVERT

# The step `found` could bootstrap a cluster, so only its files, and the manifests made from them, are restored.
restore_control_plane() {
    local kind path rendered component started
    while read -r kind path; do
        [ "$kind" = file ] || continue
        mkdir -p "${path%/*}"
        # Only some files name a version; the user's own stay as they are.
        if [[ $path =~ ^/etc/kubernetes/quorate/(cluster|etcd)\.yaml$ ]]; then
            (umask 077; with_release "$active_release" <"$baseline/files$path" >"${path%/*}/.restored")
        else
            cp "$baseline/files$path" "${path%/*}/.restored"
        fi
        chmod --reference="$baseline/files$path" "${path%/*}/.restored"
        install_restored "$path"
    done <"$baseline/found.list"
    are_applied || return 0
    rendered=$(mktemp -d)
    render_control_plane "$rendered"
    for component in "${components[@]}"; do
        ! cmp -s "$rendered/$component.yaml" "$manifests/$component.yaml" || continue
        cp -p "$rendered/$component.yaml" "$manifests/.restored"
        started=$SECONDS
        install_restored "$manifests/$component.yaml"
        retry 180 1 has_restarted "$component" $started || { echo "$component did not start with its restored manifest" >&2; exit 1; }
    done
    rm -rf "$rendered"
}

# install_restored PATH: kubelet ignores hidden files among the manifests.
install_restored() {
    if [ -f "$1" ] && ! cmp -s "$1" "${1%/*}/.restored"; then
        (umask 077; mkdir -p "$QUORATE_REVERT${1%/*}")
        cp -p "$1" "$QUORATE_REVERT$1"
        sync -d "$QUORATE_REVERT$1"
    fi
    sync -d "${1%/*}/.restored"
    mv -f "${1%/*}/.restored" "$1"
}

# has_restarted COMPONENT SINCE: kubelet restarts nothing for an edited comment; a restart would have come within 90 s.
has_restarted() {
    local pid
    pid=$(own_servers "$1" | tail -n 1) || true
    [ -n "$pid" ] && { [ "$(ps -o etimes= -p "$pid")" -le $((SECONDS - $2)) ] || ((SECONDS - $2 > 90)); }
}

repair_pod_network() {
    local status=0 seconds=120
    has_pod_subnet || status=$?
    case $status in 0) return ;; 2) echo "cannot read the Node $node: $why" >&2; exit 1 ;; esac
    rebuild_pod_network
    retry $seconds 1 has_pod_subnet || { echo "timed out after $seconds s waiting for flannel; node $node: $why" >&2; exit 1; }
}

for step in "${steps[@]}"; do
    case $step in
        found) (flock -w 600 9; restore_control_plane) 9>>/run/quorate.lock ;;
        pod-network) repair_pod_network ;;
        *) bash -c 'script=$(<"$1"); eval "$script"' quorate "$baseline/$step.sh" ;;
    esac
done
for unit in "${units[@]}"; do timeout 180 systemctl enable --now --quiet "$unit"; done
[ ! -d "$QUORATE_REVERT" ] || find "$QUORATE_REVERT" -type f -printf 'saved %p\n'
