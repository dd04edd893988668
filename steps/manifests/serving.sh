# Includes: ../ownServers.sh

# Whether a control plane component runs as its manifest says. Needs ownServers.sh.

# is_serving COMPONENT: it is healthy, and has the flags of its manifest. Prints why not.
is_serving() {
    local pid wanted other url=https://127.0.0.1:6443/readyz
    case $1 in
        kube-controller-manager) url=https://127.0.0.1:10257/healthz ;;
        kube-scheduler) url=https://127.0.0.1:10259/healthz ;;
    esac
    pid=$(server_process "$1")
    [ -n "$pid" ] || { echo "$1 is not running"; return 1; }
    curl --fail --silent --show-error --max-time 3 --insecure --output /dev/null "$url" || return
    wanted=$(timeout 20 kubectl label --local -f "/etc/kubernetes/manifests/$1.yaml" quorate= \
        -o 'go-template={{with index .spec.containers 0}}{{range .command}}{{println .}}{{end}}{{range .args}}{{println .}}{{end}}{{end}}') || return
    # kubelet expands $(VARIABLE). Values are not shown: they may be secret.
    other=$(diff <(echo "$wanted") <(tr '\0' '\n' <"/proc/$pid/cmdline") | sed -n 's/^[<>] \(--[^=]*\).*/\1/p' |
        grep -vxFf <(sed -n 's/=.*\$.*//p' <<<"$wanted") | sort -u) || :
    [ -z "$other" ] || { echo "$1 runs with another ${other//$'\n'/, } than its manifest has"; return 1; }
}

server_process() { own_servers "$1" | tail -n 1 || :; }

# process_of COMPONENT: its ID and start time.
process_of() {
    local pid
    pid=$(server_process "$1")
    printf '%s@%s' "$pid" "$(cut -d' ' -f22 "/proc/${pid:-none}/stat" 2>/dev/null)"
}
