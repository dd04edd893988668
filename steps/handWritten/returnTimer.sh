# Has systemd start keepalived in `seconds`, whatever becomes of the quorate process. A boot starts it, too.
if [ -n "$unit" ]; then
    timeout 10 systemctl stop "$return_unit.timer" 2>/dev/null
    systemd-run --quiet --collect --unit="$return_unit" --on-active="$seconds" --timer-property=AccuracySec=1s systemctl start "$unit" ||
        { timeout 10 systemctl start "$unit"; exit 1; }
fi
