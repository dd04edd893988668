# Inputs: seconds table unit

# Keeps kubelet from reporting to the API, with a timer that undoes it. Containers keep running, and nothing changes on disk.
# Prints `unsafe REASON` if it cannot.
unsafe() { echo "unsafe $1"; exit 0; }

# A shutdown lasts as long as the pods take, and kubelet must not report them as ready meanwhile.
is_shutting_down='busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager PreparingForShutdown | grep -q true'
reconnect="while $is_shutting_down; do sleep 1; done; timeout 10 nft delete table inet $table; timeout 120 systemctl start kubelet"
timeout 10 systemctl stop "$unit.timer" "$unit.service" 2>/dev/null
systemd-run --quiet --collect --unit="$unit" --on-active="$seconds" --timer-property=AccuracySec=1s sh -c "$reconnect" ||
    { sh -c "$reconnect"; exit 1; }

# Without graceful node shutdown, kubelet has no part in stopping the pods.
pid=$(timeout 5 systemctl show --property=MainPID --value kubelet.service) || exit 1
inhibitors=$(timeout 5 systemd-inhibit --list --no-legend --no-pager 2>/dev/null)
if ! grep -q '^ *kubelet ' <<<"$inhibitors"; then
    timeout 30 systemctl stop kubelet
    exit
fi

command -v nft >/dev/null || unsafe "kubelet must keep running for its graceful node shutdown, and nft is missing; install nftables"
kubeconfig=$(tr '\0' '\n' <"/proc/$pid/cmdline" | sed -n 's/^--kubeconfig=//p; /^--kubeconfig$/ { n; p }' | tail -n 1)
server=$(sed -n 's|^ *server: *["'\'']\?https://\([^/"'\'' ]*\).*|\1|p' "${kubeconfig:-/etc/kubernetes/kubelet.conf}" | head -n 1)
[[ $server =~ :[0-9]+$ ]] || server+=:443
name=${server%:*} port=${server##*:}
addresses=$(timeout 5 getent ahosts "${name//[][]/}" | awk '{ print $1 }' | sort -u)
[ -n "$addresses" ] || unsafe "the API server in kubelet's kubeconfig has no address: $server"

# Other programs keep their connections: kube-proxy has yet to learn of the endpoints. The chain precedes NAT, so requests to the
# Service `kubernetes` pass.
{
    echo "add table inet $table"
    echo "add chain inet $table output { type filter hook output priority raw; }"
    echo "flush chain inet $table output"
    echo "add set inet $table ports { type inet_service; }"
    for address in $addresses; do
        [[ $address == *:* ]] && family=ip6 || family=ip
        for match in 'tcp flags & (syn | ack) == syn' 'tcp sport @ports'; do
            echo "add rule inet $table output $family daddr $address tcp dport $port $match reject with tcp reset"
        done
    done
} | timeout 10 nft -f - || exit 1
# Listed only now that kubelet can open no other connection.
ports=$(ss -Htnp "dport = :$port" | awk -v owner="pid=$pid," 'index($0, owner) { sub(/.*:/, "", $4); print $4 }' | paste -sd,)
[ -z "$ports" ] || timeout 10 nft add element inet "$table" ports "{ $ports }"
