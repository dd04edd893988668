# Inputs: kind name out_of_service
# Includes: inSystem.sh rollout.sh

# Prints what an add-on's rollout lacks; nothing when it is complete. Needs rollout.sh.
set -euo pipefail
unready=$(unready_nodes '!node-role.kubernetes.io/control-plane')
if [[ $kind == daemonset && -n $unready${out_of_service[*]} ]]; then
    advance_rollout "$name" "$unready"
else
    in_system rollout status "$kind/$name" --watch=false | sed '/successfully rolled out$/d'
fi
