# Inputs: copy has_new_release_settings kubelet_state previous staged_settings
# Includes: switch.sh
# Requires: ../kubeletFields/fields.sh

# Stages the settings again that this run has activated, and starts kubelet with the previous ones. Needs switch.sh.
[ -e "$previous" ] || [ "$has_new_release_settings" = true ] || exit 0
stop_and_remove_state
if [ -e "$previous" ]; then
    # Since the activation, `pulumi up` may have applied harmless fields, or staged others.
    [ -e "$staged_settings" ] || copy_settings "$copy" "$staged_settings"
    (umask 077; with_harmless_fields "$previous" "$staged_settings" >"$kubelet_state/next")
    switch_settings "$kubelet_state/next"
fi
timeout 120 systemctl start kubelet.service
rm -f "$kubelet_state/next" "$previous"
