# Inputs: allow_from baseline ports rules rules_file trial trial_seconds trial_table
# Includes: blockedSources.sh
# Requires: ../steps.sh

# Refuses rules that would cut off a client, before anything is written. Needs steps.sh and blockedSources.sh.
#
# The rules run for a while without their verdicts. Unlike conntrack's table, that works on hosts that track nothing, and unlike a list of
# sockets, it sees health checks that end with a reset.
end_trial() { limited 30 nft "table inet $trial_table; delete table inet $trial_table"; }

is_in_use() {
    local filter
    filter=$(printf ' or sport = :%s' "${ports[@]}")
    [ -n "$(timeout 10 ss -Hltn "${filter# or }")" ]
}

# closes_more: false if the rules differ from those of the last run only by additional trusted networks.
closes_more() {
    local before=$baseline/files$rules_file
    [ -f "$before" ] || return 0
    [ -n "$(grep -vxFf <(printf '%s\n' "$rules") "$before"; grep -vxFf "$before" <<<"$rules" | grep -v ' saddr .* accept$')" ]
}

refuse_to_cut_off() {
    local found clients
    limited 30 nft -f - <<<"$trial"
    sleep "$trial_seconds"
    found=$(blocked_sources "$trial_table")
    end_trial
    [ -n "$found" ] || return 0
    mapfile -t clients < <(awk 'NR <= 50 { print $1 }' <<<"$found")
    refuse "the firewall would cut off ${clients[*]}, which used the cluster's own ports, or its pod or Service addresses, within $trial_seconds s. The firewall of this host is unchanged. To admit the clients that you know, set this in the cluster's configuration and run pulumi up again; to cut off the others, also set security.firewall: force
security:
  allowFrom:
$(printf '    - "%s"\n' "${allow_from[@]}" "${clients[@]}")"
}

said=$(limited 30 nft -c -f - <<<"$rules" 2>&1) ||
    refuse "nft refuses the firewall's rules: $said; boot a kernel that has nf_tables, or set security.firewall: false"
# An interrupted run may have left it.
end_trial
if [ -n "$trial" ] && closes_more && is_in_use; then refuse_to_cut_off; fi
