# Inputs: address kubelet_return

# Exits unless stop.sh is in effect: otherwise the address may be that of a running kube-vip, and an operator may have stopped kubelet.
timeout 10 systemctl is-active --quiet "$kubelet_return.timer" || exit 0

# temporary_address VERB ARGUMENT...: runs `ip addr VERB` on the address that stop.sh has added, unless it has expired.
temporary_address() {
    local interface cidr
    ! timeout 10 systemctl is-active --quiet kubelet || return 0
    while read -r _ interface _ cidr _; do
        timeout 10 ip addr "$1" "$cidr" dev "$interface" "${@:2}"
    done < <(timeout 10 ip -o -4 addr show to "$address" dynamic)
}
