# What may reboot this host without quorate. The functions change nothing.

# timer_runs UNIT: also if it is only enabled, and so starts with the next boot, or if systemd does not respond.
timer_runs() {
    timeout 3 systemctl is-active --quiet "$1" || [ $? = 124 ] || timeout 3 systemctl is-enabled --quiet "$1"
} 2>/dev/null

# The file is logind's record of `shutdown TIME`. It is deleted when the shutdown is canceled.
scheduled_shutdown() {
    local file=/run/systemd/shutdown/scheduled
    [ ! -e "$file" ] || awk -F= '{ value[$1] = $2 } END { print "scheduled", value["MODE"], value["USEC"] }' "$file"
}

# The conditions are those of apt.systemd.daily and unattended-upgrade.
apt_reboots() {
    local settings reboots=false enabled=1 interval=0
    command -v unattended-upgrade >/dev/null || return 0
    settings=$(timeout 3 apt-config shell reboots Unattended-Upgrade::Automatic-Reboot/b \
        enabled APT::Periodic::Enable interval APT::Periodic::Unattended-Upgrade 2>/dev/null) ||
        { echo "unreadable unattended-upgrades"; return; }
    eval "$settings"
    [[ $reboots == true && $enabled != 0 && $interval != 0 ]] && timer_runs apt-daily-upgrade.timer || return 0
    # apt reads this file after apt.conf.d.
    echo "enabled unattended-upgrades /etc/apt/apt.conf"
}

# dnf_option NAME: its value in lower case, and the file that sets it. dnf-automatic has no command that prints its configuration.
dnf_option() {
    local file
    for file in /usr/share/dnf5/dnf5-plugins/automatic.conf /etc/dnf/dnf5-plugins/automatic.conf /etc/dnf/automatic.conf; do
        [ ! -e "$file" ] || awk -F= -v name="$1" '{ gsub(/[ \t\r]/, "") } /^\[/ { commands = /^\[commands\]/ }
            commands && $1 == name { print tolower($2), FILENAME }' "$file"
    done | tail -n 1
}

# dnf-automatic-install.timer installs updates whatever apply_updates is.
dnf_reboots() {
    local when file
    read -r when file < <(dnf_option reboot)
    [[ $when == when-* ]] || return 0
    if ! timer_runs dnf-automatic-install.timer; then
        [[ $(dnf_option apply_updates) =~ ^(yes|true|on|1)\  ]] || return 0
        timer_runs dnf-automatic.timer || timer_runs dnf5-automatic.timer || return 0
    fi
    echo "enabled dnf-automatic $file"
}

# automatic_reboots: lines of `scheduled MODE MICROSECONDS`, `enabled PROGRAM FILE` and `unreadable PROGRAM`.
automatic_reboots() {
    scheduled_shutdown
    apt_reboots
    dnf_reboots
}
