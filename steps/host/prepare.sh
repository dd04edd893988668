# Second step on every host, once it carries the cluster's mark: lays the ground. Needs steps.sh, missingPackages.sh and
# packageManager.sh.

# --- packages ---
apt() { DEBIAN_FRONTEND=noninteractive with_package_lock timeout --kill-after=10 "$1" apt-get -q -o Dpkg::Options::=--force-confold "${@:2}"; }

# install PACKAGES: one repository that cannot be reached does not matter, when the others have what is needed.
install() {
    if command -v apt-get >/dev/null; then
        apt 300 update || echo "apt-get update failed; trying with what is known"
        # Otherwise apt reads an unknown name with a dot as a regular expression.
        apt 1800 -o APT::Cmd::Pattern-Only=true -y --no-install-recommends install "$@"
    elif command -v dnf >/dev/null; then
        # A package may bring a newer OpenSSL, which needs a matching OpenSSH.
        ! is_installed openssh-server || set -- "$@" openssh-server
        timeout --kill-after=10 1800 dnf -q -y --setopt='*.skip_if_unavailable=True' --best --setopt=disable_excludes=main install "$@"
    else
        echo "neither apt-get nor dnf is here"
    fi
}

ensure_packages() {
    local missing said left sshd_fault
    mapfile -t missing < <(missing_packages)
    [ ${#missing[@]} -gt 0 ] || return 0
    changed "packages ${missing[*]}"
    said=$(with_proxy install "${missing[@]}" 2>&1) || true
    printf '%s\n' "$said"
    command -v apt-get >/dev/null || sshd_fault=$(with_proxy ensure_sshd) || refuse "$sshd_fault"
    mapfile -t left < <(missing_packages)
    if [ "${left[*]}" = haproxy ] && is_installed haproxy; then
        refuse "HAProxy $(haproxy_version) is installed and could not be upgraded; $oldest_haproxy or newer is needed: add a repository that has it"
    fi
    [ ${#left[@]} = 0 ] || refuse "missing packages: ${left[*]}; they could not be installed. Make a repository reachable that has them (on the RHEL family, age and rclone are in EPEL), or correct the names in packages (virtual packages are not supported). The installation said:
$(printf '%s\n' "$said" | tail -n 8)"
}
ensure_packages
declares packages "${packages[@]}"

if [ -n "$nft_fix" ]; then
    version=$(timeout 10 nft --version | sed -n 's/^nftables v\([0-9.]*\).*/\1/p')
    ! at_least "${version:-0}" 1.1.3 ||
        warn "kube-proxy stops updating Services once nft $version creates a set, as fail2ban does; use Kubernetes $nft_fix or newer"
fi

if [ "$keeps_etcd" = true ]; then
    # etcd wants its log on disk within 10 ms (TRAPS 9); a slower disk is said, not refused.
    mkdir -p /var/lib/etcd && chmod 0700 /var/lib/etcd
    sync_ms=$(TIMEFORMAT=%R; { time dd if=/dev/zero of=/var/lib/etcd/.sync-test bs=2300 count=50 oflag=dsync 2>/dev/null; } 2>&1 | awk '{ printf "%d", $1 * 1000 / 50 }')
    rm -f /var/lib/etcd/.sync-test
    [ "$sync_ms" -le 10 ] || warn "a synchronous write takes $sync_ms ms here, etcd wants 10 ms or less; use a faster disk"
fi

for module in "${modules[@]}"; do
    timeout 30 modprobe "$module" 2>/dev/null || true
done

# Settings that a host's kernel or container does not offer are left out, and said so in the log.
while read -r key _ value; do
    [ -w "/proc/sys/${key//.//}" ] && { timeout 10 sysctl -qw "$key=$value" && declares sysctl "$key" "$value" || echo "could not set $key"; } || echo "no $key here"
done <"$sysctl_file"

if [ -n "$network_policy" ] && ! timeout 20 nft --check 'add table inet quorate-check; add chain inet quorate-check c; add rule inet quorate-check c queue'; then
    said="its kernel lacks nft_queue, so NetworkPolicies are not enforced for its pods; boot a kernel that has it, or set security.networkPolicy: false"
    [ "$network_policy" = wanted ] || refuse "$said"
    warn "$said"
fi
