# One host of etcd at a time: joins one that is not a founding member, as a learner until it is in sync (TRAPS 1), and takes out
# members that are dead for good (TRAPS 74). Needs steps.sh, secrets.sh, membership.sh, etcdCertificates.sh, begin.sh.
quorate=/etc/kubernetes/quorate
open_private

healthy_clients() { awk -F'|' '$3 == "healthy" { print $6 }' "$private/members" | paste -sd,; }

add_learner() { etcdctl_at "$(healthy_clients)" member add "$name" --learner --peer-urls "https://$address:2380" >"$private/added"; }

# begin_anew: nothing here could become a member again that etcd does not list, and nothing that is listed has its data here.
begin_anew() {
    local own
    own=$(members own ".*")
    [ -z "$own" ] || remove_member "$own" " of this host's earlier installation"
    limited 180 systemctl stop quorate-etcd
    rm -rf /var/lib/etcd/member
    # After another one has got its vote, etcd wants all voters to have been connected for 5 s (its HealthInterval).
    wait_for 30 "etcd to add member $name" add_learner
    grep -E '^ETCD_INITIAL_CLUSTER(_STATE)?=' "$private/added" | begin_member
}

# is_voter: promotes it as soon as etcd lets it.
is_voter() {
    local learner
    look_at_members || return 1
    [ -z "$(members own healthy)" ] || return 0
    learner=$(members own learner)
    [ -n "$learner" ] || { echo "it is not a running member: $(timeout 10 systemctl is-active quorate-etcd)"; return 1; }
    etcdctl_at "$(healthy_clients)" member promote "$learner"
    return 1
}

# A new host gets the declared version, which the members run only after `quorate upgrade`.
refuse_other_minor() {
    local declared running
    [ -e /var/lib/quorate/release ] || return 0
    declared=$(sed -n 's/^etcd=\([0-9]*\.[0-9]*\).*/\1/p' /var/lib/quorate/release)
    running=$(etcdctl_at "$(healthy_clients)" endpoint status -w fields | sed -n 's/^"Version" : "\([0-9]*\.[0-9]*\).*/\1/p' | sort -u | xargs)
    [[ " $running " == *" $declared "* ]] ||
        refuse "the etcd members run $running, not the declared $declared; run quorate upgrade, or declare the version that runs, then run pulumi up again"
}

join() {
    local founding
    founding=$(cat $quorate/founding 2>/dev/null) || refuse "the cluster's identity is not on this host; run pulumi up again without --target"
    [ "$founding" = none ] || refuse "the cluster is not bootstrapped yet and $name is not one of etcd's initial members ($founding); finish the first up without $name, then add it"
    make_etcd_certificates etcd-healthcheck-client
    wait_for "$settling" "the etcd members to be healthy" others_whole
    refuse_other_minor
    changed "etcd member joined"
    remove_the_departed
    # A join that broke off goes on with the member that it has added.
    if [ -n "$(members own ".*")" ] && [ -s "$beginning" ]; then begin_member <"$beginning"; else begin_anew; fi
    wait_for 900 "etcd member $name to be in sync and voting" is_voter
    touch $quorate/member
}

own_answers() { etcdctl_at https://127.0.0.1:2379 endpoint health; }

[ -e $quorate/member ] || join
wait_for 300 "this etcd member to respond" own_answers
rm -f "$beginning" $quorate/etcd-token
! look_at_members || remove_the_departed
