# What every script that changes packages needs.

# with_package_lock COMMAND...: repeats a command of apt or dpkg for 300 s while another process holds one of their locks. Then the
# exit code is 75, and the last line of standard error names the holder. DPkg::Lock::Timeout covers neither the lists' lock nor
# apt-mark and dpkg. dnf waits by itself.
with_package_lock() {
    local deadline=$((SECONDS + 300)) errors status holder
    # Not a pipe, which a daemon that a package starts would keep open.
    errors=$(mktemp) || return
    while :; do
        status=0
        LC_ALL=C "$@" 2>"$errors" || status=$?
        [ $status != 0 ] || break
        holder=$(grep -m 1 -E 'Could not get lock|locked by another process' "$errors") || break
        if [ $SECONDS -ge $deadline ]; then
            echo "timed out after 300 s waiting for the package manager's lock: $holder" >"$errors"
            status=75
            break
        fi
        sleep 2
    done
    cat "$errors" >&2
    rm -f "$errors"
    return $status
}

# ensure_sshd: after a dnf transaction. An older OpenSSH refuses to run with a newer OpenSSL, and its rpm does not declare that.
# Fails with the reason on standard output.
ensure_sshd() {
    local said
    ! command -v sshd >/dev/null || timeout 20 sshd -t 2>/dev/null && return
    timeout 600 dnf upgrade -q -y openssh-server >/dev/null 2>&1 || true
    said=$(timeout 20 sshd -t 2>&1) && return
    echo "sshd -t fails after the installation, so SSH logins may fail: $said; fix sshd, from the console if necessary, and run again"
    return 1
}
