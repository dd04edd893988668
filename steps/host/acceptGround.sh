# What the host itself is like. Part of accept.sh.

look_at_ground() {
    look_at_space
    look_at_system
    look_at_clock
    check_bundle
    [ "$is_node" = false ] || look_at_kernel
    [ "$is_node" = false ] || check_apparmor
}

# check_space FOLDER: kubelet evicts pods below 15 % free, or 5 % of the inodes.
check_space() {
    local folder=$1 available blocks size free_inodes inodes
    read -r available blocks size free_inodes inodes < <(stat -f -c '%a %b %S %d %c' "$(real "$folder")")
    [ "$folder" != /var/lib ] || [ $((available * size / 1048576)) -ge "$needed_mib" ] ||
        object "$folder has $((available * size / 1048576)) MiB free; a $role needs $needed_mib MiB"
    [ "$is_node" = true ] || return 0
    [ $((available * 100)) -gt $((blocks * 15)) ] ||
        object "$folder is $(((blocks - available) * 100 / blocks)) % full; kubelet evicts pods where less than 15 % is free: free up disk space"
    [ "$inodes" = 0 ] || [ $((free_inodes * 100)) -gt $((inodes * 5)) ] ||
        object "$folder has $free_inodes of $inodes inodes free; kubelet evicts pods where less than 5 % are free: delete files"
}

look_at_space() {
    local folder filesystem seen=
    for folder in /var/lib /var/lib/etcd /var/lib/kubelet /var/lib/containerd; do
        [ -d "$folder" ] || continue
        filesystem=$(stat -c %d "$(real "$folder")")
        [[ " $seen " != *" $filesystem "* ]] || continue
        seen+=" $filesystem"
        check_space "$folder"
    done
}

look_at_system() {
    if command -v getenforce >/dev/null && [ "$(getenforce)" = Enforcing ]; then
        object "SELinux is enforcing, and quorate's binaries have no SELinux contexts: write SELINUX=permissive into /etc/selinux/config and run setenforce 0"
    fi
    command -v apt-get >/dev/null || command -v dnf >/dev/null ||
        object "neither apt-get nor dnf is here to install packages"
    [ "$is_node" = true ] || return 0
    [ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ] || [ "$allow_cgroup_v1" = true ] ||
        object "it runs cgroup v1, which Kubernetes no longer accepts; boot it with cgroup v2, or write kubelet.allowCgroupV1: true"
}

# Certificates begin now: a clock that is behind refuses them, one that is ahead lets them end early.
look_at_clock() {
    local year
    year=$(date +%Y)
    { [ "$year" -ge "$earliest_year" ] && [ "$year" -lt $((earliest_year + 50)) ]; } ||
        object "its clock says $(date -u +%FT%TZ); set it, and synchronise it with chrony or systemd-timesyncd"
    # A container has its machine's clock.
    ! systemd-detect-virt -q --container 2>/dev/null || return 0
    [ "$(timeout 5 timedatectl show -p NTPSynchronized --value 2>/dev/null || true)" != no ] ||
        caution "its clock is not synchronised; synchronise it with chrony or systemd-timesyncd"
}

# kube-proxy uses nftables.
look_at_kernel() {
    at_least "$(uname -r)" 5.13 || object "its kernel is $(uname -r); kube-proxy with nftables needs 5.13 or newer"
    local module
    for module in "${modules[@]}"; do
        has_module "$module" ||
            object "its kernel has no module $module; install the package that has it (kernel-modules-extra on the RHEL family, linux-modules-extra on Ubuntu), or boot another kernel"
    done
}

# With this sysctl, Ubuntu's kernel stacks containerd's profile with "unconfined", and the profile's signal rule no longer
# matches (containerd#12886).
check_apparmor() {
    local key=kernel.apparmor_restrict_unprivileged_unconfined
    at_least "$(uname -r)" 6.17 && [ "$(timeout 10 sysctl -n $key 2>/dev/null)" = 1 ] || return 0
    caution "AppArmor will deny signals within containers, such as those of exec probes and preStop hooks (containerd issue 12886); write $key = 0 into /etc/sysctl.d/99-containerd.conf and run sysctl --system, which also lets unprivileged processes change their AppArmor profile"
}

# has_module NAME: loaded, built in or loadable. A container cannot ask modprobe, so what the module provides counts as well.
has_module() {
    case $1 in
        overlay) grep -qsw overlay /proc/filesystems ;;
        br_netfilter) timeout 10 sysctl -n net.bridge.bridge-nf-call-iptables ;;
        nf_conntrack) timeout 10 sysctl -n net.netfilter.nf_conntrack_max ;;
    esac >/dev/null 2>&1 || timeout 30 modprobe --dry-run --quiet "$1" 2>/dev/null
}

check_bundle() {
    local found
    [ -n "$bundle" ] || return 0
    if ! found=$(sha256sum "$bundle/SHA256SUMS" 2>/dev/null); then
        object "$bundle/SHA256SUMS is missing; copy the bundle there, or change artifacts"
    elif [ "${found%% *}" != "$bundle_sha256" ]; then
        object "$bundle/SHA256SUMS has sha256 ${found%% *}, but $bundle_sha256 is configured; copy the right bundle there"
    fi
}

# untrusted COMMAND...: which of the cluster's networks a packet filter does not let in; COMMAND asks for one.
untrusted() {
    local network found=()
    for network in "${networks[@]}"; do "$@" "$network" >/dev/null 2>&1 || found+=("$network"); done
    printf '%s' "${found[*]}"
}

firewalld_trusts() { timeout 20 firewall-cmd --zone=trusted --query-source="$1"; }
ufw_allows() { timeout 20 ufw status | awk -v network="$1" 'index($0, network) && /ALLOW/ { found = 1 } END { exit !found }'; }

look_at_filters() {
    local closed limited served=
    [ ${#served_ports[@]} = 0 ] || served="; clients of the cluster need ${served_ports[*]} as well"
    if timeout 20 systemctl is-active --quiet firewalld; then
        closed=$(untrusted firewalld_trusts)
        [ -z "$closed" ] || object "firewalld is active and does not trust $closed: run firewall-cmd --permanent --zone=trusted$(printf ' --add-source=%s' $closed) and firewall-cmd --reload$served; or systemctl disable --now firewalld"
    fi
    if command -v ufw >/dev/null && [[ $(timeout 20 ufw status) == "Status: active"* ]]; then
        closed=$(untrusted ufw_allows)
        [ -z "$closed" ] || object "ufw is active and does not allow $closed: run$(printf ' ufw allow from %s;' $closed) ufw default allow routed$served; or ufw disable"
        limited=$(timeout 20 ufw status | awk '{ sub(/#.*/, "") } sub(/ +LIMIT .*/, "") { printf "%s%s", comma, $0; comma = ", " }') || true
        [ -z "$limited" ] || caution "ufw limits $limited to 5 connections in 30 s. If that is the SSH port, steps of pulumi up can fail: run ufw insert 1 allow from ADDRESS to any port PORT for the machine that runs them, unless a rule above the limit already allows it"
    fi
}
