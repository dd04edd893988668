# Inputs: kubeadm

# run_kubeadm ARGUMENT...: runs $kubeadm. After a failure, the last line of standard error is the reason.
set -euo pipefail
run_kubeadm() {
    local errors
    { errors=$(timeout 180 "$kubeadm" "$@" 2>&1 >&3); } 3>&1 && return
    grep -vE '^(To see the stack trace|[IW][0-9]{4} |$)' <<<"$errors" | paste -sd ' ' >&2
    return 1
}

# read_configuration: from standard input to $work/config. The directory is in memory, and is deleted on exit.
read_configuration() {
    work=$(mktemp -d /run/quorate-kubeadm.XXXXXX)
    trap 'rm -rf "$work"' EXIT
    cat >"$work/config"
}
