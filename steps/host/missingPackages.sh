# Inputs: oldest_haproxy packages runc_bundle

# Which of the distribution's packages a host still needs.

# at_least VERSION WANTED
at_least() { printf '%s\n' "$2" "$1" | sort -V -C; }

haproxy_version() { timeout 10 haproxy -v | sed -n '1s/.*version \([0-9.]*\).*/\1/p'; }

# is_installed PACKAGE: under whatever name; iptables also comes as iptables-nft.
is_installed() {
    if command -v dpkg-query >/dev/null; then
        [[ $(timeout 60 dpkg-query -W -f "\${Status}" "$1" 2>/dev/null) == *'ok installed'* ]]
    else
        timeout 60 rpm -q --whatprovides "$1" >/dev/null 2>&1
    fi
}

# missing_packages: prints each one that is not installed, or is too old.
missing_packages() {
    local package
    for package in "${packages[@]}"; do
        # A binary that the operator installed, because the distribution's is missing or too old, must not be replaced.
        case $package in age | rclone | zstd) ! command -v "$package" >/dev/null || continue ;; esac
        if ! is_installed "$package" || { [ "$package" = haproxy ] && ! at_least "$(haproxy_version)" "$oldest_haproxy"; }; then
            echo "$package"
        fi
    done
    # A bundle may leave runc to the distribution.
    if [ -n "$runc_bundle" ] && [ -e "$runc_bundle/SHA256SUMS" ] && ! command -v runc >/dev/null; then
        grep -q '[ *]bin/runc$' "$runc_bundle/SHA256SUMS" || echo runc
    fi
}
