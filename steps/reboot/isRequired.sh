# Prints yes, no or unknown. Packages of Ubuntu leave a mark; dnf-utils has `needs-restarting -r`, which says yes with exit status 1
# (TRAPS 44). On plain Debian nobody asks: there, and everywhere else, a kernel is waited for that was put in place since the boot.
# An older one that is not the running one was left aside on purpose, and no reboot would change that. A container has no kernel of
# its own, so its packages alone count; other hosts without one cannot say. Needs packageState.sh.
[ -e /run/reboot-required ] || [ -e /var/run/reboot-required ] && { echo yes; exit; }
[ -z "$(stale_services)" ] || { echo yes; exit; }
if command -v needs-restarting >/dev/null; then
    needs-restarting -r >/dev/null 2>&1
    case $? in 0) echo no; exit ;; 1) echo yes; exit ;; esac
elif command -v dnf >/dev/null; then
    # dnf also exits with 1 if it lacks the plugin.
    said=$(LC_ALL=C timeout 45 dnf --disablerepo='*' needs-restarting -r 2>/dev/null) && { echo no; exit; }
    [[ $said != *"Reboot is required"* ]] || { echo yes; exit; }
fi
systemd-detect-virt --quiet --container && { echo no; exit; }
newest=$(stat -c %Z /boot/vmlinuz-* /lib/modules/*/vmlinuz 2>/dev/null | sort -n | tail -n 1)
[ -n "$newest" ] || { echo unknown; exit; }
[ "$newest" -gt "$(awk '$1 == "btime" { print $2 }' /proc/stat)" ] && echo yes || echo no
