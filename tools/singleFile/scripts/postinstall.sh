#!/bin/sh
# Runs after the .deb or .rpm is installed or upgraded. It enables no timer. No package owns what it creates, so removal keeps that.
set -e

# Not /var/lib/quorate, which holds the state of a cluster's host.
home=/var/lib/quorate-admin
if ! getent passwd quorate >/dev/null; then
    if getent group quorate >/dev/null; then group=--gid=quorate; else group=--user-group; fi
    useradd --system "$group" --home-dir "$home" --no-create-home --shell /bin/bash quorate
fi
if [ "$(getent passwd quorate | cut -d: -f6)" = "$home" ] && [ ! -e "$home" ]; then
    install -d -m 700 -o quorate -g quorate "$home" "$home/.ssh" "$home/.kube"
fi
[ -e /etc/quorate.env ] || install -m 600 /usr/share/quorate/quorate.env /etc/quorate.env
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true
for file in /usr/local/bin/quorate /etc/systemd/system/quorate-patch.service /etc/systemd/system/quorate-snapshot.service \
    /etc/systemd/system/quorate-repair.service; do
    [ ! -f "$file" ] || echo "warning: $file overrides this package's file; remove it" >&2
done
