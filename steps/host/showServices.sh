# Inputs: firewall_rules firewall_table is_control_plane is_node units watchdog
# Includes: ../manifests/copies.sh ../ownServers.sh

# Prints what `quorate status` reads of a host's services, as lines of a key, a tab and a value. Changes nothing. Needs copies.sh
# and ownServers.sh.
timeout 5 systemctl is-active "${units[@]}" | sed 's/^/unit\t/'
printf 'hostname\t%s\n' "$HOSTNAME"
# nft_refuses ARGUMENT...: a missing or slow nft says nothing about the kernel.
nft_refuses() {
    timeout 2 nft "$@" >/dev/null 2>&1
    [ $? = 1 ]
}
if [ -e "$firewall_rules" ] && nft_refuses list table inet "$firewall_table"; then printf 'lacks\tfirewall\n'; fi
if [ "$is_node" = true ]; then
    if nft_refuses --check 'add table inet quorate-check; add chain inet quorate-check c; add rule inet quorate-check c queue'; then
        printf 'lacks\tqueue\n'
    fi
    timeout 2 nft --version 2>/dev/null | sed -n 's/^nftables v\([0-9]*\.[0-9]*\.[0-9]*\).*/nft\t\1/p'
fi
[ "$is_control_plane" = true ] || exit 0
# A candidate for leadership keeps the hostname that it was started with, which the runtime has put into its environment.
for pid in $(own_servers 'kube-scheduler|kube-controller-manager'); do
    tr '\0' '\n' 2>/dev/null <"/proc/$pid/environ" | sed -n 's/^HOSTNAME=/hostname\t/p'
done
manifest_copies | sed 's/^/manifest-copy\t/'
[ -e "/etc/systemd/system/$watchdog.service" ] || exit 0
timeout 5 systemctl is-active "$watchdog" | sed 's/^/watchdog\t/'
# An ejection expires unless the watchdog renews it.
if read -r expiry members 2>/dev/null <"/run/$watchdog/ejected" && [ "$expiry" -gt "$(date +%s)" ]; then
    for member in $members; do printf 'ejected\t%s\n' "$member"; done
fi
