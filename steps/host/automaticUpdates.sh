# Inputs: held
# Requires: ../packages/packageManager.sh ../steps.sh

# Keeps the distribution's automatic updates from rebooting the host, or restarting what serves requests (TRAPS 44). Needs steps.sh,
# missingPackages.sh and packageManager.sh.
if [ -d /etc/apt/apt.conf.d ]; then
    put_file 0644 /etc/apt/apt.conf.d/99quorate <<'CONF'
// quorate reboots this host itself, in order; packages it relies on wait for it.
Unattended-Upgrade::Automatic-Reboot "false";
CONF
    # apt-mark also fails for a name that no repository has, and holds the others.
    hold_errors=$(with_package_lock timeout 60 apt-mark hold "${held[@]}" 2>&1 >/dev/null) || [ $? != 75 ] ||
        refuse "could not hold ${held[*]}: $hold_errors; run pulumi up again when that process has finished"
    holds=$(timeout 60 apt-mark showhold "${held[@]}" 2>/dev/null | grep -xF "$(printf '%s\n' "${held[@]}")" | tr '\n' ' ') || true
    declares holds "$holds"
    for package in "${held[@]}"; do
        [[ " $holds" == *" $package "* ]] || ! is_installed "$package" ||
            warn "$package is not held, so an automatic update may restart it; run apt-mark hold $package. ${hold_errors##*$'\n'}"
    done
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
