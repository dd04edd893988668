# Inputs: etcd_data firewall_table is_node runtime_query units active_fault()
# Includes: ../power/previousBoot.sh ../firewall/blockedSources.sh
# Requires: ../retry.sh

# Prints what `quorate doctor` reads from a host, as lines of a key, a tab and a value. Changes nothing. Needs retry.sh, resolves.sh, previousBoot.sh, blockedSources.sh and active_fault.
say() { sed -n "s|^.|$1\t&|p" | cut -c1-600; }

# A stat on a mount whose server is gone may not even end on SIGKILL, so nothing waits for it.
hung_mounts() {
    local point points=() pids=() index
    while read -r point; do
        printf -v point %b "$point"
        stat -f "$point" </dev/null >/dev/null 2>&1 &
        points+=("$point") pids+=($!)
    done < <(awk '$3 ~ /^(nfs|nfs4|cifs|smb3|ceph|glusterfs|lustre|fuse(\..*)?)$/ { gsub(/\\/, "&0", $2); print $2 }' /proc/self/mounts | sort -u | head -n 200)
    [ ${#pids[@]} = 0 ] || retry 4 0.2 have_exited "${pids[@]}"
    for index in "${!pids[@]}"; do
        if kill -KILL "${pids[index]}" 2>/dev/null; then echo "${points[index]}"; fi
    done
}
have_exited() { ! kill -0 "$@" 2>/dev/null; }

# failure COMMAND...: prints why it fails.
failure() {
    local said
    said=$("$@" 2>&1) || echo "${said:-no response}" | tail -n 1
}

reaches_api() {
    local server
    server=$(sed -n 's/^ *server: //p' /etc/kubernetes/kubelet.conf)
    curl --silent --show-error --insecure --max-time 4 --output /dev/null "$server/livez" || { echo "$server: curl exited with $?"; return 1; }
}

# The slow queries run concurrently; each line is written whole.
hung_mounts | say hung-mount &
if [ "$is_node" = true ]; then
    ! command -v "${runtime_query[0]}" >/dev/null || failure timeout 4 "${runtime_query[@]}" | say runtime &
    failure curl --fail --silent --show-error --max-time 4 http://127.0.0.1:10248/healthz | say kubelet &
    failure reaches_api | say api &
    failure resolves | say dns &
    timeout 5 ip -4 route | awk '{ print $1 }' | say route
    timeout 5 ip -o -4 addr show dev cni0 2>/dev/null | awk -F '[ /]+' '{ print $4 }' | say bridge
    timeout 5 sysctl net.ipv4.ip_forward net.ipv6.conf.all.forwarding net.bridge.bridge-nf-call-iptables 2>&1 | say sysctl
    find /etc/cni/net.d -name '*.conf*' 2>/dev/null | say cni
fi
active_fault | say drill
blocked_sources "$firewall_table" 2>/dev/null | head -n 50 | say blocked
for unit in "${units[@]}"; do
    pid=$(timeout 5 systemctl show --property=MainPID --value "$unit")
    state=$(timeout 5 systemctl is-active "$unit")
    [[ $(ps -o state= -p "$pid" 2>/dev/null) != T ]] || state=suspended
    echo "$unit $state" | say unit
    timeout 5 journalctl --unit "$unit" --since -15min --lines 200 --output cat --no-pager --quiet | say "journal $unit"
done
timeout 5 journalctl --dmesg --since -15min --lines 200 --output cat --no-pager --quiet | say kernel
booted=$(awk '$1 == "btime" { print $2 }' /proc/stat)
if (($(date +%s) - booted < 7 * 86400)) && ended_abruptly; then
    date --utc --date "@$booted" +%FT%TZ | say abrupt-boot
    previous_kernel_log | say previous-kernel
fi
for path in / /var/lib/{kubelet,containerd,containers} "$etcd_data"; do
    [ ! -d "$path" ] || echo "$path $(timeout 5 df --output=pcent,ipcent "$path" | tail -n 1)" | say disk
done
wait
