# Inputs: has_new_release_settings kubelet_state previous staged_settings working
# Includes: switch.sh
# Requires: ../kubeletFields/fields.sh

# Puts the staged settings of a drained node in place, for kubelet's next start. It may leave kubelet stopped. Needs switch.sh.
manager_fields='(cpu|memory)ManagerPolicy.*|(system|kube)Reserved|reservedSystemCPUs|reservedMemory'
fields=

if [ -e "$staged_settings" ]; then
    if [ ! -e "$previous" ]; then
        rm -f "$kubelet_state"/previous-*
        copy_settings "$working" "$previous"
    fi
    fields=$(drain_fields "$working" "$staged_settings")
fi
if [ "$has_new_release_settings" = true ] || grep -qxE "$manager_fields" <<<"$fields"; then stop_and_remove_state; fi
[ -e "$staged_settings" ] || exit 0
switch_settings "$staged_settings"
rm "$staged_settings"
