# Inputs: seconds
# Requires: clients.sh
# Includes: ../retry.sh

# Waits until the scheduler and the controller manager have renewed their Leases, and prints those that have not. A restored Lease names
# a leader from before the snapshot, so no pod is created or scheduled until it has expired.

renewals() {
    api -n kube-system get leases -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.renewTime}{"\n"}{end}' |
        awk '$1 == "kube-scheduler" || $1 == "kube-controller-manager"'
    return "${PIPESTATUS[0]}"
}

# shellcheck disable=SC2317 # called by retry
have_leaders() {
    local now
    now=$(renewals) || return
    stale=$(grep -Fx -- "$stale" <<<"$now")
    [ -z "$stale" ]
}

stale=$(renewals) || exit 1
retry "$seconds" 1 have_leaders || :
cut -d ' ' -f 1 <<<"$stale"
