# Inputs: active_release control_plane manifests why
# Requires: podSubnet.sh ../host/missingPackages.sh ../kernel/isLoaded.sh ../manifests/render.sh ../manifests/write.sh
# Requires: ../release/release.sh

# Compares a host with what its steps have recorded (steps.sh). Prints a line for each difference: kind, step, name, summary and a
# diff in base64, separated by tabs. Changes nothing. Needs release.sh, missingPackages.sh, isLoaded.sh, render.sh and podSubnet.sh.
set -uo pipefail
baseline=/var/lib/quorate/baseline
export KUBECONFIG=/etc/kubernetes/admin.conf

report() { printf '%s\t%s\t%s\t%s\t%s\n' "$1" "$step" "$2" "${3//[$'\t\n']/ }" "$(printf '%s' "${4-}" | head -c 1000000 | base64 -w0)"; }

compare_file() {
    local copy=$baseline/files$1 mode wanted changes=
    [ -f "$1" ] || { report file "$1" "is missing"; return; }
    mode=$(stat -L -c %a "$1") wanted=$(stat -c %a "$copy")
    if ! cmp -s "$copy" "$1" && ! with_release "$active_release" <"$copy" | cmp -s - "$1"; then
        # A file that not everybody may read could hold a secret.
        (((8#$mode & 8#$wanted & 4) == 0)) || changes=$(with_release "$active_release" <"$copy" | diff -u "$1" -)
        report file "$1" "was edited" "$changes"
    elif [ "$mode" != "$wanted" ]; then
        report file "$1" "has mode $mode, expected $wanted"
    fi
}

compare_unit() {
    local state
    state=$(timeout 10 systemctl is-active "$1") || { report unit "$1" "is $state"; return; }
    state=$(timeout 10 systemctl is-enabled "$1") || report unit "$1" "is $state"
}

compare_sysctl() {
    local value
    value=$(timeout 10 sysctl -n "$1" | xargs)
    [ "$value" = "${*:2}" ] || report sysctl "$1" "is ${value:-missing}, expected ${*:2}"
}

compare_packages() {
    local package packages=("$@") runc_bundle='' oldest_haproxy=0
    for package in $(missing_packages); do report package "$package" "is not installed"; done
}

compare_holds() {
    local package held
    held=$(timeout 60 apt-mark showhold)
    for package in "$@"; do grep -qxF "$package" <<<"$held" || report package "$package" "is not held"; done
}

# Both files are compared as files, too, and are restored before they are applied.
compare_objects() {
    local changes
    [ -f "$1" ] || return 0
    changes=$(kubectl diff --request-timeout=20s --server-side --force-conflicts --field-manager=quorate -f "$1" 2>&1)
    case $? in 0) ;; 1) report objects "$1" "" "$changes" ;; *) report unknown "$1" "$changes" ;; esac
}

compare_taints() {
    local present node wanted taint
    [ -f "$1" ] || return 0
    present=$(kubectl --request-timeout=20s get nodes -o 'jsonpath={range .items[*]}{.metadata.name} {range .spec.taints[*]}{.key}={.value}:{.effect} {end}{"\n"}{end}' 2>&1) ||
        { report unknown "$1" "$present"; return; }
    while read -r node wanted; do
        for taint in $wanted; do
            [[ $(grep "^$node " <<<"$present") == *" $taint "* ]] || report taint "$node" "lacks the taint $taint"
        done
    done <"$1"
}

compare_manifests() {
    local scratch component said live
    if [ "$1" != "$(cat /etc/kubernetes/quorate/applied 2>/dev/null)" ]; then
        report unknown "the control plane's settings" "the last pulumi up has not applied them; run it again"
        has_accepted_settings || return 0
    fi
    scratch=$(mktemp -d /run/quorate-compare.XXXXXX)
    said=$(render_manifests "$scratch" accepted "$active_release" kubeadm 2>&1) || report unknown "the static pod manifests" "$said"
    for component in "${control_plane[@]}"; do
        [ -e "$scratch/$component.yaml" ] || continue
        live=$(manifest_of "$component")
        # They hold the proxy's URL, so only flags and images are shown.
        cmp -s "$scratch/$component.yaml" "$live" ||
            report manifest "$manifests/$component.yaml" "$([ -e "$live" ] && echo "was edited" || echo "is missing")" \
                "$(diff -u "$live" "$scratch/$component.yaml" 2>/dev/null | grep -E '^[-+] +(- --|image:)')"
    done
    rm -rf "$scratch"
}

step=
[ -e $baseline/prepare.list ] || report unknown "the host" "it has no baseline yet; run pulumi up with this version of quorate"
for list in "$baseline"/*.list; do
    [ -e "$list" ] || continue
    step=$(basename "$list" .list)
    while read -r -u 3 kind item; do
        read -ra words <<<"$item"
        case $kind in
            file) compare_file "$item" ;;
            unit) compare_unit "$item" ;;
            sysctl) compare_sysctl "${words[@]}" ;;
            module) is_loaded "$item" || report module "$item" "is not loaded" ;;
            packages) compare_packages "${words[@]}" ;;
            holds) compare_holds "${words[@]}" ;;
            objects) compare_objects "$item" ;;
            taints) compare_taints "$item" ;;
            manifests) compare_manifests "$item" ;;
        esac
    done 3<"$list"
done
if [ -e /etc/cni/net.d/10-quorate.conflist ]; then
    step="pod-network"
    has_pod_subnet
    case $? in 1) report node "$node" "$why" ;; 2) report unknown "the pod network" "$why" ;; esac
fi
exit 0
