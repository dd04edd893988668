# The reboot belongs to systemd before the command returns, so it does not need the connection (F50). One that is under way is not
# ordered twice. Needs packageState.sh and ownServers.sh.
unit=quorate-reboot
timeout 120 systemctl is-active --quiet $unit && exit 0
# An update may have failed since the run was planned.
faults=$(unconfigured_packages | boot_faults)
[ -z "$faults" ] || { echo "its next boot may fail: ${faults//$'\n'/, }; $finish_installation" >&2; exit 1; }
# From systemd 257 on, a block inhibitor also stops root's reboot, and nobody would see the unit fail.
if [ "$(timeout 10 systemctl --version | awk 'NR == 1 { print $2 + 0 }')" -ge 257 ] 2>/dev/null; then
    inhibitors=$(timeout 5 systemd-inhibit --list --no-legend --no-pager 2>/dev/null | awk '$NF == "block" && /[ :]shutdown[ :]/ { $1 = $1; print }')
    [ -z "$inhibitors" ] || { echo "inhibited ${inhibitors//$'\n'/; }"; exit 0; }
fi
before='' undo=''
# The only API server still runs. Once its etcd has stopped, it would delay the shutdown until systemd kills it.
if [ "$stops_api_server" = true ]; then
    for pid in $(own_servers kube-apiserver); do before+="kill -TERM $pid; sleep 2; kill -KILL $pid; "; done
    undo=" kubelet"
fi
# Another installer's etcd unit may stop after the network, and API servers would then wait on its dead connections.
if [ -n "$etcd_unit" ]; then
    before+="timeout 30 systemctl stop $etcd_unit; "
    undo+=" $etcd_unit"
fi
if [ -n "$before" ]; then
    systemd-run --quiet --collect --no-block --unit=$unit \
        sh -c "$before timeout 60 systemctl $verb || timeout 60 systemctl start$undo"
    exit
fi
systemd-run --quiet --collect --no-block --unit=$unit systemctl "$verb"
