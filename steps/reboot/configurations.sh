# Inputs: arguments test_seconds units
# Requires: unitCommand.sh

# Prints the services that would not start with their files as they are now, one a line. Covers `units`, and every running
# service whose program has a function validate_NAME. Changes nothing. Needs unitCommand.sh.

run_program() { timeout --kill-after=5 "$test_seconds" "$binary" "$@" </dev/null; }

# Each gets the arguments of the unit's ExecStart.
validate_haproxy() { run_program -c "$@"; }
validate_pound() { run_program -c "$@"; }
validate_sshd() { run_program -t "$@"; }
validate_containerd() { run_program "$@" config dump >/dev/null; }

# systemd shows the argument of -g without its quotes, so only the paths are passed.
validate_nginx() {
    local paths=()
    while [ $# -gt 1 ]; do
        [[ $1 != -[cpe] ]] || paths+=("$1" "$2")
        shift
    done
    run_program -t "${paths[@]}"
}

# The test exits with 4 to 6 also for what keepalived ignores at startup, such as a long auth_pass, and with 0 for a missing file.
validate_keepalived() {
    local said status default=/etc/keepalived/keepalived.conf
    said=$(run_program "$@" --config-test 2>&1)
    status=$?
    [[ $status == [0456] ]] || { echo "$said"; return $status; }
    if [[ " $*" != *" -f"* && $* != *--use-file* && -e $default ]] && ! grep -qE '^[^#!]*(vrrp_instance|virtual_server|include)' $default; then
        echo "$default has no vrrp_instance"
        return 1
    fi
    ! grep -E "interface .* doesn't exist|Non-existent interface|Unknown interface|router id must be set|No VIP specified.*required|Unknown keyword 'vrrp_instance'|^Config files missing|^Unable to find configuration|^Failed to open configuration" <<<"$said"
}

# kubelet has no test mode. It rejects the first two flags after it has validated its configuration, and before it starts anything;
# the third keeps any other version away from the containers. "unknown command" is a quoted argument that systemd shows as two.
validate_kubelet() {
    local said status
    said=$(run_program "$@" --exit-on-lock-contention --lock-file= --container-runtime-endpoint=unix:///dev/null 2>&1)
    status=$?
    [[ ! $said =~ lock\ file\ contention|unknown\ flag:\ --(exit-on-lock|lock-file)|unknown\ command ]] || return 0
    # After `path:` comes the whole configuration.
    grep -E '"command failed"|^Error' <<<"$said" | sed 's/.*"command failed" //; s/, path: &TypeMeta.*//'
    return $status
}

# The first error on standard input. It may quote a line with a credential.
first_error() {
    awk 'NF && !/NOTICE|\[WARNING\]|\[warn\]|level=warn|[Dd]eprecated option/ { print; exit }' | tr -d '\r' |
        sed -E 's/(pass(word|wd)?|secret|token|auth|authorization)([^[:alnum:]/._-]).*/\1\3[hidden]/I' | cut -c1-400
}

# Prints why the unit would not start.
unit_fault() {
    local said status
    command -v "$binary" >/dev/null || { echo "$binary is missing"; return; }
    [ "$(property NeedDaemonReload)" != yes ] ||
        ! timeout "$test_seconds" systemd-analyze verify --man=no "$service" 2>&1 | grep -m 1 -E "^$service: .*(is not executable|Refusing)" || return
    declare -F "validate_${binary##*/}" >/dev/null || return
    said=$(load_unit && "validate_${binary##*/}" "${arguments[@]}" 2>&1) && return
    status=$?
    [ $status != 124 ] || said="its configuration test timed out after ${test_seconds}s; a longer --timeout extends that"
    said=$(first_error <<<"$said")
    echo "${said:-its configuration test exited with $status}"
}

check_unit() {
    local service binary fault remedy="fix its configuration"
    [[ $properties =~ (^|$'\n')Id=([^$'\n']+) ]] || return
    service=${BASH_REMATCH[2]}
    [[ $properties =~ ExecStart=\{\ path=([^ ]+) ]] || return
    binary=${BASH_REMATCH[1]}
    if [[ " ${units[*]} " != *" ${service%.service} "* ]]; then
        [[ $properties == *SubState=running* ]] && declare -F "validate_${binary##*/}" >/dev/null || return
        [[ $binary == *sshd ]] || remedy+=", or stop the service"
    fi
    # Its paths are not those of the host.
    [[ ! $properties =~ Root(Directory|Image)=/ ]] || return
    fault=$(unit_fault)
    [ -z "$fault" ] || echo "${service%.service} would not start again ($fault): $remedy"
}

services=$(timeout "$test_seconds" systemctl show '*.service' \
    --property=Id,SubState,MainPID,ExecStart,Environment,EnvironmentFiles,WorkingDirectory,RootDirectory,RootImage,NeedDaemonReload) || exit
properties=
while IFS= read -r line; do
    properties+=$line$'\n'
    [ -z "$line" ] || continue
    check_unit
    properties=
done <<<"$services"$'\n'
