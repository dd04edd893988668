# Inputs: downloaded names protected_programs reported scope skipped units verb work
# Includes: ../release/exclusive.sh packageManager.sh protect.sh keepStopped.sh sourceErrors.sh sources.sh
# Includes: packagesApt.sh packagesDnf.sh

# Lists, downloads or installs the updates of $scope, `security` or `all`. Of held packages, only those in $held, which quorate holds, are
# upgraded. Needs packageManager.sh, protect.sh, keepStopped.sh, sources.sh, packagesApt.sh and packagesDnf.sh.
set -euo pipefail
proxy=()
[ ! -e /var/lib/quorate/proxy ] || mapfile -t proxy </var/lib/quorate/proxy
[ ${#proxy[@]} = 0 ] || export "${proxy[@]}"
# needrestart would restart services that the run has not taken out of rotation, and this script's own unit.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l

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

# shellcheck disable=SC2317 # called by a trap
finish() {
    rm -rf "$work"
    [ "$verb" != install ] || allow_start
}

list() {
    rm -f "$downloaded"
    : >"$reported"
    refresh_sources
    find_updates
    [ ${#names[@]} = 0 ] || printf '%s\n' "${names[@]}"
    warn_of_sources
    [ "$scope" = all ] || "${manager}_warn_of_scope"
    warn_of_balancers
}

download() {
    rm -f "$downloaded"
    refresh_sources
    # apt may refuse everything until the installation has let dpkg finish.
    { [ "$manager" = apt ] && is_interrupted; } || download_updates
    warn_of_sources
    cp "$skipped" "$downloaded"
}

install_updates() {
    [ ${#protected_programs[@]} = 0 ] || keep_stopped "${units[@]}"
    "${manager}_install"
    rm -f "$downloaded"
    restart_replaced
}

if command -v apt-get >/dev/null; then
    manager=apt database=dpkg
elif command -v dnf >/dev/null; then
    manager=dnf database=rpm
else
    echo "this host has neither apt-get nor dnf" >&2
    exit 1
fi
if [ "$verb" = hold ]; then
    [ $manager = dnf ] || mark hold
    exit
fi
trap finish EXIT
rm -rf "$work"
# Its files can hold a repository's credentials.
mkdir -m 0700 "$work"
: >"$skipped"
: >>"$reported"
protected=
[ ${#protected_programs[@]} = 0 ] || protected=$(protected_packages $database)
case $verb in list) list ;; download) download ;; install) install_updates ;; esac
