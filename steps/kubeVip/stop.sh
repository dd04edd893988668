# Inputs: address address_seconds kubelet_return pid seconds
# Includes: ../retry.sh

# Stops one kube-vip, which releases its Leases. kubelet is stopped first: it would restart kube-vip in time to win the election. A
# timer starts kubelet again if quorate does not. Needs retry.sh.
has_exited() { [[ ! -e /proc/$pid/ns/net || $(cat "/proc/$pid/comm" 2>/dev/null) != kube-vip ]]; }
! has_exited || { echo "kube-vip has exited since it was inspected" >&2; exit 1; }

timeout 10 systemctl stop "$kubelet_return.timer" 2>/dev/null
systemd-run --quiet --collect --unit="$kubelet_return" --on-active="$seconds" --timer-property=AccuracySec=1s systemctl start kubelet || exit 1
timeout 30 systemctl stop kubelet || exit 1

interface=
[ -z "$address" ] || read -r interface cidr < <(timeout 10 ip -o -4 addr show to "$address" | awk '$2 != "lo" { print $2, $4 }')

# With health_check_port, kube-vip releases its Leases and then never exits.
kill -TERM "$pid"
retry 10 0.05 has_exited || kill -KILL "$pid"

# Until another host is elected, this one keeps answering ARP requests for the VIP. The kernel removes the address if quorate does not.
[ -z "$interface" ] || timeout 10 ip addr replace "$cidr" dev "$interface" valid_lft "$address_seconds" preferred_lft 0
