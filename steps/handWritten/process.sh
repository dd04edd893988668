# Functions that inspect a daemon which others have set up, as a systemd unit or in a container.

# main_process PID: its parent if that runs the same binary, as for a worker of HAProxy or keepalived's VRRP process.
main_process() {
    local parent
    parent=$(awk '/^PPid:/ { print $2 }' "/proc/$1/status")
    if [ "/proc/$parent/exe" -ef "/proc/$1/exe" ]; then echo "$parent"; else echo "$1"; fi
}

# supervisor PID: prints `pod`, `unit NAME` or `other`.
supervisor() {
    local groups
    groups=$(<"/proc/$1/cgroup")
    if [[ $groups == *kubepods* ]]; then
        echo pod
    elif [[ $groups =~ /([^/[:space:]]+)\.service($|[[:space:]]) ]] &&
        [ "$(timeout 10 systemctl show --property MainPID --value "${BASH_REMATCH[1]}")" = "$1" ]; then
        echo "unit ${BASH_REMATCH[1]}"
    else
        echo other
    fi
}

# seen_by PID PATH: where this shell finds a file of that process; fails if it does not exist. The host's own path is for a process
# in a chroot. In a container, the link /var/run would lead to the host's /run.
seen_by() {
    local candidate path=$2
    [[ $path == /* ]] || path=$(readlink "/proc/$1/cwd")/$path
    for candidate in "/proc/$1/root${path/#\/var\/run\//\/run\/}" "$path"; do
        [ -e "$candidate" ] || continue
        if [ "$candidate" -ef "$path" ]; then echo "$path"; else echo "$candidate"; fi
        return 0
    done
    return 1
}

# on_host FILE DIRECTORY: the path at which an operator edits a file from `seen_by`. DIRECTORY is where it usually is.
on_host() {
    local mounted candidate
    [[ $1 == /proc/* ]] || { echo "$1"; return; }
    while read -r mounted; do
        for candidate in "$mounted" "$mounted/${1##*/}"; do
            [ ! "$candidate" -ef "$1" ] || { echo "$candidate"; return; }
        done
    done < <(sed -n 's/^ *path: *//p' /etc/kubernetes/manifests/* 2>/dev/null | tr -d "\"'")
    echo "$2/${1##*/}"
}

# Prints the main process of the keepalived in the host's network namespace, if one runs.
keepalived_process() {
    local pid
    for pid in $(pgrep -x keepalived); do
        [ ! "/proc/$pid/ns/net" -ef /proc/self/ns/net ] || { main_process "$pid"; return; }
    done
}
