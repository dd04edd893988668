# Inputs: address delay directory fault fills_shared_disk port servers state units vip
# Includes: ../ownServers.sh

# One fault: `check` prints why this host cannot have it, `begin` injects it and keeps running, `end` reverts it. Needs ownServers.sh.
# Nothing outlives a boot: the state is in /run, and the file that fills a disk has no name.
set -euo pipefail
table=quorate-drill

# A unit's cgroup may also hold other programs, such as containerd's shims.
processes() {
    local unit main
    [ -z "$servers" ] || own_servers "([^ ]*/)?($servers)" || true
    for unit in "${units[@]}"; do
        main=$(timeout 10 systemctl show --property=MainPID --value "$unit")
        [ "$main" != 0 ] || continue
        echo "$main"
        pgrep --parent "$main" --exact "$(<"/proc/$main/comm")" || true
    done
}

suspend_all() {
    local pid
    while read -r pid; do
        echo "$pid" >>"$state/stopped"
        kill -STOP "$pid" || [ "$fault" = crash ]
    done
}

# drop INCOMING OUTGOING: nft rules.
drop() {
    timeout 10 nft -f - <<RULES
table inet $table {
    chain incoming { type filter hook prerouting priority -450; $1; }
    chain outgoing { type filter hook postrouting priority 450; $2; }
}
RULES
}

has_nft() { command -v nft >/dev/null; }

# blackhole SELECTOR...: for a host without nft, such as an external etcd host. It still receives packets, but sends none.
blackhole() {
    echo "$*" >>"$state/rules"
    timeout 10 ip -4 rule add priority 1 "$@" blackhole
}

partition() {
    local rules="tcp sport $port drop; tcp dport $port drop" side
    if has_nft; then
        drop "$rules" "$rules"
    else
        # TCP, by number: a minimal host has no /etc/protocols.
        for side in sport dport; do blackhole ipproto 6 $side "$port"; done
    fi
}

isolate() {
    local interface hook
    has_nft || { blackhole from all; return; }
    interface=$(timeout 10 ip -o -4 addr show to "$address" | awk '{ print $2; exit }')
    drop "iifname \"$interface\" drop" "oifname \"$interface\" drop"
    # Only these hooks see ARP, with which keepalived announces the VIP. Egress needs Linux 5.16.
    for hook in ingress egress; do
        timeout 10 nft "table netdev $table { chain $hook { type filter hook $hook device \"$interface\" priority 0; policy drop; }; }" || true
    done
}

fill_disk() {
    local file=$directory/.quorate-drill size length=0
    exec 9>"$file"
    rm "$file"
    for ((size = 1 << 44; size >= 4096; size /= 2)); do
        (($(stat -f -c '%f * %S' "$directory") >= size)) || continue
        if fallocate --offset $length --length $size /proc/self/fd/9; then length=$((length + size)); fi
    done
    ((length > 0))
}

use_memory() {
    local percent=90
    # A container sees the memory of its machine, which others need, too.
    if systemd-detect-virt --quiet --container; then percent=5; fi
    echo 1000 >/proc/self/oom_score_adj
    # tail keeps a line in memory until the line ends.
    { head -c "$(awk -v percent=$percent '$1 == "MemAvailable:" { printf "%.0fK", $2 * percent / 100 }' /proc/meminfo)" /dev/zero; sleep infinity; } | tail &
}

# Only systemd brings a killed unit back. keepalived before 2.3.2 keeps a VIP that it finds at its start, also as a backup.
check_restart() {
    local unit missing
    for unit in "${units[@]}"; do
        missing=
        case $(timeout 10 systemctl show --property=Restart --value "$unit") in
            no | on-success | on-watchdog) missing="Restart=always" ;;
        esac
        if [ -n "$vip" ] && [[ $(timeout 10 systemctl cat "$unit") != *"to $vip/32"* ]]; then
            missing="Restart=always, RestartSec=5 and ExecStartPre=-ip -4 address flush scope global to $vip/32"
        fi
        [ -z "$missing" ] || echo "$unit would not recover from a kill; with \`systemctl edit $unit\`, add $missing below [Service]"
    done
}

missing_programs() {
    local program needed=(timeout sleep touch systemd-run systemctl)
    case $fault in
        kill) needed+=(${servers:+pgrep ps}) ;;
        crash | hang) needed+=(${servers:+pgrep ps} sort) ;;
        partition) has_nft || needed+=(ip) ;;
        isolate | reset) needed+=(ip); ! has_nft || needed+=(awk) ;;
        disk) needed+=(findmnt systemd-detect-virt fallocate stat rm) ;;
        cpu) needed+=(nproc) ;;
        memory) needed+=(systemd-detect-virt awk head tail) ;;
    esac
    [ "$fault" != reset ] || needed+=(reboot)
    for program in "${needed[@]}"; do command -v "$program" >/dev/null || printf ', %s' "$program"; done
}

check() {
    local absent
    absent=$(missing_programs)
    [ -z "$absent" ] || { echo "this fault needs ${absent#, }; install what is missing"; return; }
    case $fault in
        kill | crash | hang | stop)
            [ -n "$(processes)" ] || echo "${servers:-${units[*]}} is not running"
            [ "$fault" != kill ] || check_restart
            ;;
        disk)
            [ "$(findmnt -no FSROOT --mountpoint "$directory")" != / ] || return 0
            if systemd-detect-virt --quiet --container; then
                echo "it is a container, and other hosts may share the file system of $directory"
            elif [ "$fills_shared_disk" = false ]; then
                echo "$directory shares its file system with other data; to fill it anyway, run quorate drill disk-full"
            fi
            ;;
    esac
}

begin() {
    local pids count
    mapfile -t pids < <(processes)
    # The reply to the SSH command has to leave first.
    sleep "$delay"
    case $fault in
        kill) kill -KILL "${pids[@]}" ;;
        crash) kill -KILL "${pids[@]}"; while sleep 0.5; do processes | suspend_all; done & ;;
        hang) printf '%s\n' "${pids[@]}" | suspend_all ;;
        stop) timeout 60 systemctl stop "${units[@]}" ;;
        partition) partition ;;
        isolate) isolate ;;
        # Without the packet filter, a container's kernel would close its connections.
        reset) isolate; exec reboot --force --no-sync ;;
        disk) fill_disk ;;
        cpu) for ((count = 2 * $(nproc); count > 0; count--)); do while :; do :; done & done ;;
        memory) use_memory ;;
    esac
    touch "$state/injected"
    exec sleep infinity
}

end() {
    local family pid selector
    case $fault in
        crash | hang) [ ! -e "$state/stopped" ] || sort -u "$state/stopped" | while read -r pid; do kill -CONT "$pid" || true; done ;;
        stop) timeout 60 systemctl start --no-block "${units[@]}" ;;
        partition | isolate | reset)
            ! has_nft || for family in inet netdev; do timeout 10 nft delete table $family $table || true; done
            [ ! -e "$state/rules" ] || while read -ra selector; do
                timeout 10 ip -4 rule delete priority 1 "${selector[@]}" blackhole || true
            done <"$state/rules"
            ;;
    esac
    # systemd reports `timeout` for a fault that has expired.
    [ "${SERVICE_RESULT:-timeout}" = timeout ] || [ -e "$state/clearing" ] || touch "$state/early"
}

case ${1:-check} in check) check ;; begin) begin ;; end) end ;; esac
