# Inputs: staged_settings working
# Requires: fields.sh

# Prints the kubelet fields that wait for a drain. Needs fields.sh.
[ ! -e "$staged_settings" ] || drain_fields "$working" "$staged_settings" | sed 's/^/kubelet-field /'
