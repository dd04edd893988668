# Inputs: rules rules_file table
# Requires: ../steps.sh

# Loads the firewall's rules, now and at every boot. Needs steps.sh.
put_file 0644 "$rules_file" <<<"$rules"
if is_changed /etc/systemd/system/; then limited 60 systemctl daemon-reload; fi
action=
if is_changed "$rules_file" || ! limited 30 nft list table inet "$table" >/dev/null 2>&1; then action=reload; fi
ensure_service quorate-ports.service "$action"
