# Includes: serving.sh ../manifests/leadership.sh
# Requires: ../steps.sh

# Verifies the components that use their default Lease. A scheduler's configuration file may name another. Needs leadership.sh.
elected=()
for component in kube-controller-manager kube-scheduler; do
    if grep -qE '^[^#]*--(leader-elect=false|leader-elect-resource-name|config\b)' "/etc/kubernetes/manifests/$component.yaml"; then
        warn "$component was not verified as the leader, because it has its own settings for leader election"
    else
        elected+=("$component")
    fi
done
why=$(verify_leaders "${elected[@]}") || { paste -sd " " <<<"$why" >&2; exit 1; }
