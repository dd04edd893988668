# Inputs: lifetime_seconds poll_seconds stop_seconds
# Requires: nodeLease.sh

# Renews the Lease until kubelet does again, which may need the host's own API server. Needs nodeLease.sh.
has_renewed=false
while ((SECONDS < lifetime_seconds)); do
    if $has_renewed && ((SECONDS >= stop_seconds)); then
        renewed_at=$(on_lease get -o 'jsonpath={.spec.renewTime}')
        [[ -z $renewed_at || $renewed_at == *.000000Z ]] || exit 0
    fi
    ! renew_node_lease || has_renewed=true
    sleep "$poll_seconds"
done
