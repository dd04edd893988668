# Inputs: etcd_settings unit_file unit_text
# Requires: ../steps.sh

# A member that has data gets changed flags from `quorate upgrade`, which can roll them back. Needs steps.sh.
if [ ! -d /var/lib/etcd/member ] || grep -qsx "etcdSettings=$etcd_settings" /var/lib/quorate/release; then
    printf '%s' "$unit_text" | put_file 0644 "$unit_file"
fi
