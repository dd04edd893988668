#!/bin/sh
# Runs before the .deb or .rpm is removed or upgraded. An upgrade leaves the timers, and a run in progress, alone.
set -e

# dpkg passes `remove`, and rpm the number of versions that stay.
case $1 in remove | 0) ;; *) exit 0 ;; esac
systemctl disable quorate-patch.timer quorate-snapshot.timer quorate-repair.timer || true
if [ -d /run/systemd/system ]; then
    echo "Stopping quorate. A run in progress first returns its current host to service."
    systemctl stop quorate-patch.timer quorate-snapshot.timer quorate-repair.timer \
        quorate-patch.service quorate-snapshot.service quorate-repair.service || true
fi
