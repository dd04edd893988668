# Inputs: baseline current kubelet_state run working
# Requires: ../kubeletFields/fields.sh ../steps.sh

# What activating and rolling back staged kubelet settings share. Needs steps.sh and fields.sh.
set -euo pipefail
copy=$baseline/files$current
# What kubelet ran with before this run's activation.
previous=$kubelet_state/previous-$run

# switch_settings FILE: kubelet reads it at its next start. An edit by hand is saved first, as put_file does it.
switch_settings() {
    if [ -f "$current" ] && ! cmp -s "$current" "$copy" && ! cmp -s "$current" "$1"; then save_edit "$current" "$current" "$current"; fi
    mkdir -p "${copy%/*}"
    for file in "$current" "$copy" "$working"; do copy_settings "$1" "$file"; done
    timeout 300 sync -f "$current" "$copy"
}

stop_and_remove_state() {
    timeout 120 systemctl stop kubelet.service
    remove_manager_state
    timeout 300 sync -f /var/lib/kubelet
}
