# Inputs: is_control_plane units watchdog
# Includes: ../manifests/copies.sh ../ownServers.sh

# Prints what `quorate status` reads of a host's services, as lines of a key, a tab and a value. Changes nothing. Needs copies.sh
# and ownServers.sh.
timeout 5 systemctl is-active "${units[@]}" | sed 's/^/unit\t/'
printf 'hostname\t%s\n' "$HOSTNAME"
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
