# Inputs: is_node units

# Prints the security and kernel settings that the next boot would change, one a line. A line that starts with `warning` does not
# prevent a reboot: a CNI plugin or a script may restore that setting. Changes nothing.

unit_state() { timeout 10 systemctl "$1" "$2" 2>/dev/null; }

# kernel_argument PATTERN: the value of the last matching argument of the next boot. Without grubby, it is taken to be like this boot.
kernel_argument() {
    { timeout 10 grubby --info=DEFAULT 2>/dev/null | grep '^args=' || cat /proc/cmdline; } |
        awk -v name="^($1)=" '{ gsub(/^args=|"/, ""); for (i = 1; i <= NF; i++) if (sub(name, "", $i)) value = $i } END { print value }'
}

check_selinux() {
    local now configured fix="set SELINUX=permissive in /etc/selinux/config"
    now=$(timeout 10 getenforce 2>/dev/null)
    [[ $now == Permissive || $now == Disabled ]] || return 0
    # A kernel that uses AppArmor ignores the file.
    [ "$now" = Permissive ] || grep -qsE 'selinuxfs|(^| )selinux=0' /proc/filesystems /proc/cmdline || return 0
    configured=$(awk '/^SELINUX=/ { sub(/^SELINUX=[ \t]*/, ""); print tolower($1); exit }' /etc/selinux/config 2>/dev/null)
    [[ $configured != disabled* && $(kernel_argument selinux) != 0 ]] || return 0
    case $(kernel_argument enforcing) in
        0) return ;;
        1) fix="remove enforcing=1 from the kernel command line, and $fix" ;;
        *) [[ $configured == enforcing* ]] || return 0 ;;
    esac
    [ "$now" = Disabled ] || fix+=", or run \`setenforce 1\` and check that the host still works"
    echo "SELinux is ${now,,}, but the next boot would make it enforcing: $fix"
}

# stopped_firewall UNIT STOP START
stopped_firewall() {
    echo "$1 is stopped, but the next boot would start it: run \`$2\`, or run \`$3\` and check that the cluster's traffic passes"
}

# check_rule_files UNIT FILE...: for a unit that only loads rules. One that has failed would fail again.
check_rule_files() {
    [[ $(unit_state is-enabled "$1") == enabled && $(unit_state is-active "$1") == inactive ]] || return 0
    # The rules that Debian ships accept everything.
    grep -qsiE '^[^#]*\<(drop|reject|include)\>' "${@:2}" || return 0
    stopped_firewall "$1" "systemctl disable $1" "systemctl start $1"
}

check_firewalls() {
    local state
    # Ubuntu enables the unit on every host; it reads this file.
    if [ "$(unit_state is-enabled ufw)" = enabled ] && grep -qsiE "^ENABLED=[\"']?yes" /etc/ufw/ufw.conf &&
        [[ $(LC_ALL=C timeout 20 ufw status 2>/dev/null) == "Status: inactive"* ]]; then
        stopped_firewall ufw "ufw disable" "ufw enable"
    fi
    state=$(unit_state is-active firewalld)
    # firewalld conflicts with the other units, and so keeps them stopped.
    case $(unit_state is-enabled firewalld),$state in
        *,active) return 0 ;;
        enabled,inactive) stopped_firewall firewalld "systemctl disable firewalld" "systemctl start firewalld" ;;
        enabled,failed)
            # If it was killed, its rules are still loaded. If it could not start, it will probably fail again.
            echo "warning firewalld has failed, and the next boot would try to start it: run \`systemctl disable firewalld\`," \
                "or run \`systemctl start firewalld\` and check that the cluster's traffic passes"
            return 0
            ;;
    esac
    check_rule_files nftables /etc/nftables.conf /etc/sysconfig/nftables.conf
    check_rule_files iptables /etc/sysconfig/iptables
    check_rule_files netfilter-persistent /etc/iptables/rules.v[46]
}

# boot_files DIRECTORY: sets $files to those that systemd reads at boot, in its order. Of two with one name, the one in /etc counts.
# /run is empty by then, and /etc/sysctl.conf counts only through a link.
boot_files() {
    local file
    mapfile -t files < <(
        for file in /etc/"$1"/*.conf /usr/local/lib/"$1"/*.conf /usr/lib/"$1"/*.conf; do
            [ ! -e "$file" ] || printf '%s\t%s\n' "${file##*/}" "$file"
        done | LC_ALL=C sort -s -u -t $'\t' -k1,1 | cut -f2
    )
}

# is_scripted PATTERN: whether a command that runs at boot mentions it.
is_scripted() {
    {
        timeout 10 systemctl cat "${units[@]}"
        cat /etc/rc.local /etc/initramfs-tools/modules
        ! grep -qiE "^ENABLED=[\"']?yes" /etc/ufw/ufw.conf || cat /etc/ufw/sysctl.conf
    } 2>/dev/null | grep -qE "^[^#]*$1"
}

# check_sysctl KEY DEFAULT CONSEQUENCE [ALIAS]: warns if the key is 1 now, and would not be after a boot.
check_sysctl() {
    local files value file fix
    [ "$(timeout 10 sysctl -n "$1" 2>/dev/null)" = 1 ] || return 0
    boot_files sysctl.d
    read -r value file < <(awk -F= -v key="$1" -v alias="${4-$1}" '
        { gsub(/^[ \t]*-?|[ \t\r]/, ""); gsub("/", ".", $1) }
        NF == 2 && ($1 == key || $1 == alias) { found = $2 " " FILENAME }
        END { print found }' "${files[@]}" /dev/null)
    [ -n "$value" ] || value=$(kernel_argument "sysctl[./]${1//./[./]}")
    [ "${value:-$2}" != 1 ] && ! is_scripted "${1##*.} *= *1" || return 0
    fix="add \`$1 = 1\` to a file in /etc/sysctl.d"
    [ -z "$file" ] || fix="set it to 1 in $file"
    [[ $file != /usr/* ]] || fix="copy $file to /etc/sysctl.d, and set it to 1 there"
    echo "warning $1 is 1, but the next boot would set it to ${value:-$2}, and $3: $fix"
}

check_bridge_module() {
    local files name='br[_-]netfilter'
    # A module that is built into the kernel is not listed.
    timeout 10 lsmod 2>/dev/null | grep -q '^br_netfilter ' || return 0
    [ "$(timeout 10 sysctl -n net.bridge.bridge-nf-call-iptables 2>/dev/null)" = 1 ] || return 0
    boot_files modules-load.d
    ! grep -qsE "^\s*$name(\s|$)" "${files[@]}" /dev/null || return 0
    [[ ! $(kernel_argument '(rd[.])?modules[_-]load') =~ $name ]] && ! is_scripted "$name" || return 0
    echo "warning br_netfilter is loaded, but the next boot would not load it, and pods may not reach Services:" \
        "run \`echo br_netfilter >/etc/modules-load.d/br_netfilter.conf\`"
}

check_selinux
check_firewalls
# Docker turns forwarding on when it starts, and keepalived needs it only for IPVS.
if [ "$(unit_state is-enabled docker)" != enabled ] &&
    { [ "$is_node" = true ] || grep -qsE '^\s*virtual_server' /etc/keepalived/keepalived.conf; }; then
    check_sysctl net.ipv4.ip_forward 0 "the host may not forward traffic" net.ipv4.conf.all.forwarding
fi
if [ "$is_node" = true ]; then
    [ -z "$(timeout 10 ip -6 -o address show scope global 2>/dev/null)" ] ||
        check_sysctl net.ipv6.conf.all.forwarding 0 "the host may not forward IPv6 traffic"
    check_bridge_module
    check_sysctl net.bridge.bridge-nf-call-iptables 1 "pods may not reach Services"
fi
if [[ ${units[*]} =~ keepalived|haproxy ]]; then
    for key in net.ipv{4,6}.ip_nonlocal_bind; do
        check_sysctl "$key" 0 "a proxy that binds the VIP may not start"
    done
fi
