# What package updates have left undone on this host. The functions change nothing, and print one item a line.

# cgroup_of PID: its path in systemd's hierarchy, with cgroup v1 or v2. Sets $cgroup, which is empty if the process has exited.
cgroup_of() {
    local controllers path
    cgroup=
    while IFS=: read -r _ controllers path; do
        case $controllers in name=systemd) cgroup=$path; break ;; "") cgroup=$path ;; esac
    done 2>/dev/null <"/proc/$1/cgroup"
}

# service_of PID ROOT: prints the system service that the process belongs to; nothing for pods and login sessions.
service_of() {
    local cgroup unit pattern='^(/[^/]+\.slice)*/([^/]+)\.service(/|$)'
    [ "$1" != 1 ] || { echo systemd; return; }
    cgroup_of "$1"
    cgroup=${cgroup#"$2"}
    [[ $cgroup != /user.slice/* && $cgroup != */kubepods* && $cgroup =~ $pattern ]] || return 0
    unit=${BASH_REMATCH[2]}
    # Without pam_systemd, login sessions stay in the cgroup of sshd.
    case $unit in
        ssh@* | sshd@*) return 0 ;;
        ssh | sshd) [ "$(timeout 5 systemctl show --property=MainPID --value "$unit")" = "$1" ] || return 0 ;;
    esac
    echo "$unit"
}

# stale_services: those that map a shared library which an update has deleted (TRAPS 44). Only libraries in the system's directories
# count: a service that deletes a temporary one does so again after every reboot. Inodes are not compared, as overlayfs reports others.
stale_services() {
    local cgroup root maps
    cgroup_of 1
    root=${cgroup%/init.scope}
    # Pods are most of a node's processes, and have the longest maps.
    { echo /proc/1/maps; printf '%s\n' /proc/[0-9]*/cgroup | xargs grep -lsF .service | sed 's/cgroup$/maps/'; } |
        LC_ALL=C xargs timeout 30 grep -lsE ' (/usr|/usr/local)?/lib[^/ ]*/[^ ]*\.so([.;][^/ ]*)? \(deleted\)$' |
        while read -r maps; do
            maps=${maps%/maps}
            service_of "${maps##*/}" "${root%/}"
        done | sort -u
}

# unconfigured_packages: the name and state of each package whose installation dpkg has not finished.
unconfigured_packages() {
    [ -e /var/lib/dpkg/status ] || return 0
    timeout 30 dpkg-query --admindir=/var/lib/dpkg --show --showformat="\${Package} \${db:Status-Status}\n" |
        awk '$2 ~ /^(half-|unpacked|triggers-)/'
}

has_initramfs() { [ -s "/boot/initrd.img-$1" ] || [ -s "/boot/initramfs-$1.img" ]; }

# boot_faults: why the next boot may fail. Reads unconfigured_packages from standard input. With rpm, a kernel counts as installed
# even if its initramfs could not be written.
boot_faults() {
    local newest
    awk '$1 ~ /^(linux-(image|modules|firmware)|initramfs-tools|dracut|grub|shim-|systemd$|udev$)|-(dkms|initramfs)$/ { print $1 " is " $2 }'
    newest=$(printf '%s\n' /boot/vmlinuz-[0-9]* | sort -V | tail -n 1)
    [ -e "$newest" ] || return 0
    newest=${newest##*/vmlinuz-}
    ! has_initramfs "$(uname -r)" || has_initramfs "$newest" || echo "kernel $newest has no initramfs"
}
