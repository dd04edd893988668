# Keeps the distribution's automatic updates from rebooting the host, or restarting what serves requests (TRAPS 44). Needs steps.sh.
if [ -d /etc/apt/apt.conf.d ]; then
    put_file 0644 /etc/apt/apt.conf.d/99quorate <<'CONF'
// quorate reboots this host itself, in order; packages it relies on wait for it.
Unattended-Upgrade::Automatic-Reboot "false";
CONF
    timeout 60 apt-mark hold "${held[@]}" >/dev/null 2>&1 || true
    declares holds "$(timeout 60 apt-mark showhold "${held[@]}" 2>/dev/null | grep -xF "$(printf '%s\n' "${held[@]}")" | tr '\n' ' ')"
    # After a library update, needrestart would restart these on all hosts at about the same time.
    put_file 0644 /etc/needrestart/conf.d/quorate.conf <<'CONF'
# `quorate reboot` and `quorate upgrade` restart these, one host at a time.
$nrconf{override_rc}{qr(^(haproxy|keepalived|pound|containerd|kubelet|quorate-.+)\.service$)} = 0;
CONF
elif [ -e /etc/dnf/dnf.conf ]; then
    # The file is the operator's, so it is edited and not replaced; the reset takes the names out again.
    for package in "${held[@]}"; do
        [[ " haproxy keepalived pound " == *" $package "* ]] || continue
        ! sed -n '/^\[main\]/,/^\[/p' /etc/dnf/dnf.conf | grep -E "^excludepkgs *=(.*[ ,])?$package([ ,]|$)" >/dev/null || continue
        changed "$package excluded from dnf's updates"
        if sed -n '/^\[main\]/,/^\[/p' /etc/dnf/dnf.conf | grep '^excludepkgs *=' >/dev/null; then
            sed -i --follow-symlinks "/^\[main\]/,/^\[/s/^excludepkgs *=/&$package /" /etc/dnf/dnf.conf
        else
            sed -i --follow-symlinks "/^\[main\]/a excludepkgs=$package " /etc/dnf/dnf.conf
        fi
    done
fi
