# Lists or installs the updates of $scope, `security` or `all`. Of held packages, only those in $held, which quorate holds, are upgraded.
# Needs packageManager.sh, protect.sh and keepStopped.sh.
set -euo pipefail
proxy=()
[ ! -e /var/lib/quorate/proxy ] || mapfile -t proxy </var/lib/quorate/proxy
[ ${#proxy[@]} = 0 ] || export "${proxy[@]}"
# needrestart would restart services that the run has not taken out of rotation, and this script's own unit.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l
# With a pseudo-terminal, the errors of dpkg would go to standard output.
apt_options=(-q -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold)
dnf_options=(-q -y --refresh '--setopt=*.skip_if_unavailable=False')
[ "$scope" = all ] || dnf_options+=(--security)
pins=()

# in_scope: of the packages on standard input, those with a newer version in a security suite, or all.
in_scope() {
    [ "$scope" = security ] || { cat; return; }
    xargs -r timeout 120 apt-cache policy | awk '
        /^[^ ]/ { name = substr($1, 1, length($1) - 1); is_newer = 1 }
        $1 == "***" { is_newer = 0 }
        is_newer && $3 ~ /-security(\/|$)/ { print name; is_newer = 0 }'
}

# apt_updates OPTION...: an unreachable repository is an error, because it would look like one without updates.
apt_updates() {
    with_package_lock timeout 300 apt-get "${apt_options[@]}" -o APT::Update::Error-Mode=any update >/dev/null || return
    timeout 120 apt-get --simulate --with-new-pkgs "${pins[@]}" "$@" upgrade | awk '$1 == "Inst" && $3 ~ /^\[/ { print $2 }' | in_scope
}

# mark hold|unhold
mark() { [ ${#held[@]} = 0 ] || with_package_lock timeout 60 apt-mark "$1" "${held[@]}" >/dev/null; }

list_apt() {
    apt_updates ${held[0]:+--ignore-hold} | awk -v all=" $(timeout 60 apt-mark showhold | xargs) " -v own=" ${held[*]} " \
        '!index(all, " " $1 " ") || index(own, " " $1 " ")'
    [ "$scope" = all ] || timeout 120 apt-cache policy | awk '$3 ~ /-security(\/|$)/ { found = 1 } END { exit !found }' ||
        echo "warning no repository has a security suite, so no security update is ever found; add one, or use --packages all"
}

install_apt() {
    local listed packages automatic status=0
    trap 'allow_start; mark hold' EXIT
    mark unhold
    # Finishes an installation that was interrupted.
    [ -z "$(timeout 60 dpkg --audit)" ] ||
        with_package_lock timeout 1800 dpkg --force-confdef --force-confold --configure --pending >/dev/null
    listed=$(apt_updates)
    [ -n "$listed" ] || return 0
    mapfile -t packages <<<"$listed"
    # apt-get marks what it is asked for as manually installed, which autoremove would then keep forever.
    automatic=$(timeout 60 apt-mark showauto "${packages[@]}")
    with_package_lock timeout 3000 apt-get "${apt_options[@]}" "${pins[@]}" -y --only-upgrade --no-remove install "${packages[@]}" >/dev/null || status=$?
    xargs -r timeout 60 apt-mark auto <<<"$automatic" >/dev/null
    return $status
}

# dnf_updates ARGUMENT...: dnf exits with 100 when there are updates.
dnf_updates() {
    { timeout 300 dnf check-update "${dnf_options[@]}" "$@" || [ $? = 100 ]; } |
        awk '/^Obsoleting/ { is_over = 1 } !is_over && $1 ~ /\.(noarch|x86_64|aarch64|i686)$/ { sub(/\.[^.]*$/, "", $1); print $1 }'
}

# quorate holds a package by excluding it in dnf.conf.
list_dnf() {
    { dnf_updates && { [ ${#held[@]} = 0 ] || dnf_updates --setopt=disable_excludes=main "${held[@]}"; }; } | awk '!seen[$0]++'
    # Advisories for other packages may come from EPEL alone.
    [ "$scope" = all ] || timeout 120 dnf updateinfo -q list --all | grep -E ' (kernel|glibc|openssl|systemd)-' >/dev/null ||
        echo "warning its repositories have no advisories (updateinfo) for the operating system, so its security updates are never found; use --packages all"
}

install_dnf() {
    timeout 2700 dnf upgrade "${dnf_options[@]}" >/dev/null
    [ ${#held[@]} = 0 ] || timeout 600 dnf upgrade "${dnf_options[@]}" --setopt=disable_excludes=main "${held[@]}" >/dev/null
    ensure_sshd >&2
}

# Packages restart their own units at most, and the node-local load balancer has another one.
restart_replaced() {
    local unit pid
    for unit in "${units[@]}"; do
        pid=$(timeout 10 systemctl show --property=MainPID --value "$unit")
        [[ $(readlink "/proc/$pid/exe") != *" (deleted)" ]] || timeout 120 systemctl restart "$unit"
    done
}

# Removes the conditions of keep_stopped: without a reboot, another process could get the ID in them.
# shellcheck disable=SC2317 # called by a trap
allow_start() {
    local unit file
    for unit in "${units[@]}"; do
        file=/run/systemd/system/${unit%.service}.service.d/quorate-upgrade.conf
        [ ! -e "$file" ] || { rm "$file" && timeout 60 systemctl daemon-reload; } || true
    done
}

if [ "$verb" = install ] && [ ${#protected_programs[@]} != 0 ]; then
    trap allow_start EXIT
    keep_stopped "${units[@]}"
fi
if command -v apt-get >/dev/null; then
    if [ ${#protected_programs[@]} != 0 ] && [ "$verb" != hold ]; then
        pin_protected /run/quorate-upgrade.pins
        pins=(-o Dir::Etc::Preferences=/run/quorate-upgrade.pins)
    fi
    case $verb in list) list_apt ;; install) install_apt ;; hold) mark hold ;; esac
elif command -v dnf >/dev/null; then
    if [ ${#protected_programs[@]} != 0 ] && [ "$verb" != hold ]; then
        excluded=$(protected_packages rpm)
        # Without --nobest, an update that needs an excluded package fails the whole transaction.
        dnf_options+=(--nobest ${excluded:+"--exclude=${excluded//$'\n'/,}"})
    fi
    case $verb in list) list_dnf ;; install) install_dnf ;; esac
else
    echo "this host has neither apt-get nor dnf" >&2
    exit 1
fi
[ "$verb" != list ] || warn_of_balancers
[ "$verb" != install ] || restart_replaced
