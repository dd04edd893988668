# Inputs: address balances is_node unmanaged
# Requires: ../steps.sh

# Keeps the host's network manager from deleting the pod network's routes and the VIP. Needs steps.sh.
if [ "$is_node" = true ]; then
    put_file 0644 /etc/systemd/networkd.conf.d/90-quorate.conf <<'CONF'
[Network]
ManageForeignRoutes=no
ManageForeignRoutingPolicyRules=no
CONF
    if [ -d /etc/NetworkManager ]; then
        put_file 0644 /etc/NetworkManager/conf.d/90-quorate.conf <<CONF
[device-quorate]
match-device=$unmanaged
managed=0
CONF
        if is_changed /etc/NetworkManager/ && limited 60 systemctl is-active --quiet NetworkManager.service; then
            limited 60 systemctl reload NetworkManager.service
        fi
    fi
fi

if [ "$balances" = true ] && command -v networkctl >/dev/null; then
    interface=$(timeout 10 ip -o -4 addr show to "$address" | awk '{ print $2; exit }')
    network=$(timeout 20 networkctl status --no-pager --full --lines=0 "${interface:-lo}" 2>/dev/null | sed -n 's|^ *Network File: \(/.*\)|\1|p') || true
    if [ -n "$network" ]; then
        # `yes` includes whatever the operator has asked networkd to keep.
        keep=static
        ! grep -qs --exclude=90-quorate.conf '^KeepConfiguration *= *\(yes\|true\|on\|1\|dhcp\|dynamic\)' "$network" \
            /etc/systemd/network/"${network##*/}".d/*.conf /run/systemd/network/"${network##*/}".d/*.conf || keep=yes
        printf '[Network]\nKeepConfiguration=%s\n' $keep | put_file 0644 "/etc/systemd/network/${network##*/}.d/90-quorate.conf"
    fi
fi

# networkd reads networkd.conf only at startup, and `netplan apply` does not restart it. A node that has joined gets it at its next boot.
if is_changed /etc/systemd/networkd.conf.d/ && [ ! -e /etc/kubernetes/kubelet.conf ] &&
    limited 60 systemctl is-active --quiet systemd-networkd.service 2>/dev/null; then
    limited 120 systemctl restart systemd-networkd.service
fi
