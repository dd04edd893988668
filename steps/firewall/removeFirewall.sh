# Inputs: drop_in rules_file table trial_table
# Requires: ../steps.sh

# Turns the firewall off. Needs steps.sh.
unit_file=/etc/systemd/system/quorate-ports.service
if [ -e $unit_file ]; then
    changed "quorate-ports.service disabled"
    limited 60 systemctl disable --quiet quorate-ports.service
    if limited 60 systemctl is-active --quiet quorate-ports.service; then limited 60 systemctl stop quorate-ports.service; fi
fi
for name in "$table" "$trial_table"; do
    # An external etcd host may have no nft.
    timeout 30 nft list table inet "$name" >/dev/null 2>&1 || continue
    changed "table inet $name deleted"
    limited 30 nft delete table inet "$name"
done
remove_file "$rules_file"
remove_file $unit_file
remove_file "$drop_in"
rmdir "${drop_in%/*}" 2>/dev/null || :
if is_changed /etc/systemd/system/; then limited 60 systemctl daemon-reload; fi
