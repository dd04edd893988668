# Includes: ../hostLock.sh

# A script outlives the quorate process that started it, and a rollback must come after it.
(umask 077; : >>/run/quorate-upgrade.lock)
exec 201>>/run/quorate-upgrade.lock
flock --wait 60 201 || { echo "an earlier step of the upgrade is still running on this host; see: systemctl list-units 'quorate-*'" >&2; exit 1; }
