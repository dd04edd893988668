# One control plane at a time: joins one that is not a founding member, as a learner that kubeadm promotes when it is in
# sync (TRAPS 1), takes out members that are dead for good (TRAPS 74), and applies changed settings of a member. Needs
# steps.sh, release.sh, secrets.sh, membership.sh, joining.sh, servingCertificate.sh, applySettings.sh.
kubernetes=/etc/kubernetes
open_private

api_ready() { curl --fail --silent --show-error --max-time 2 --cacert $kubernetes/pki/ca.crt "https://$1:6443/readyz"; }
local_api_ready() { api_ready "$address"; }

# as_admin COMMAND...: kubectl or kubeadm as an administrator of this join only; the cluster's CA is on this host.
as_admin() {
    [ -e "$private/admin.conf" ] || make_admin || return
    timeout --kill-after=5 30 "$@" --kubeconfig "$private/admin.conf"
}

# Whole, or not there: one that is cut short would be used until the turn ends.
make_admin() {
    limited 60 kubeadm kubeconfig user --config $kubernetes/quorate/cluster.yaml --client-name "quorate:$name" --org kubeadm:cluster-admins --validity-period 1h | keep admin.part || return
    mv "$private/admin.part" "$private/admin.conf"
}

# Nothing of etcd is here that could be a member: what is listed for this host is of a join that broke off, or of an earlier
# installation (TRAPS 4). What is here without being listed cannot become a member again.
clear_own_member() {
    local own why=" of this host's earlier installation"
    own=$(members own ".*")
    [ -n "$(members own silent)" ] || why=", left by an interrupted join,"
    if [ -n "$own" ] && [ -d /var/lib/etcd/member ] && [ -e $kubernetes/manifests/etcd.yaml ]; then return; fi
    [ -z "$own" ] || remove_member "$own" "$why"
    [ -d /var/lib/etcd/member ] || return 0
    changed "data of a member that is none any more removed"
    rm -f $kubernetes/manifests/etcd.yaml
    wait_for 60 "the etcd of an interrupted join to exit" etcd_ended
    rm -rf /var/lib/etcd/member
}
etcd_ended() { ! pgrep -x etcd; }

# A node that this kubelet has not made; kubeadm refuses its name while it counts as Ready, up to a minute after its end.
clear_old_node() {
    local known
    [ ! -e $kubernetes/kubelet.conf ] || return 0
    wait_for 60 "the API to report on node $name" find_old_node
    known=$(<"$private/node")
    case $known in
        "") return ;;
        "$name $address" | "$name ") ;;
        *) refuse "node $name is at ${known#* }, this host at $address: another machine has the name; rename this host" ;;
    esac
    changed "node $name of this host's earlier installation deleted"
    as_admin kubectl delete node "$name" --ignore-not-found --wait=false
}
find_old_node() {
    as_admin kubectl get node "$name" --ignore-not-found -o 'jsonpath={.metadata.name} {.status.addresses[?(@.type=="InternalIP")].address}' | keep node
}

make_token() { as_admin kubeadm token create --ttl 30m --description "quorate: $name joins" | keep token; }
forget_token() { as_admin kubeadm token delete "${token%%.*}" || :; }

join() {
    founding=$(cat $kubernetes/quorate/founding 2>/dev/null) || refuse "the cluster's identity is not on this host; run pulumi up again without --target"
    [ "$founding" = none ] || refuse "the cluster is not bootstrapped yet and $name is not one of its initial members ($founding); finish the first up without $name, then add it"
    limited 60 kubeadm init phase certs etcd-healthcheck-client --config $kubernetes/quorate/cluster.yaml
    wait_for "$settling" "the etcd members to be healthy" others_whole
    changed "control plane joined"
    remove_the_departed
    clear_own_member
    clear_old_node
    wait_for 60 "a token for this join" make_token
    token=$(<"$private/token")
    at_end=forget_token
    # The API server must carry the cross-certificates from its first request on. The join keeps this certificate.
    if [ -e $kubernetes/pki/cross.pem ]; then
        limited 60 kubeadm init phase certs apiserver --config $kubernetes/quorate/cluster.yaml
        append_chain $kubernetes/pki/apiserver.crt $kubernetes/pki
    fi
    # kubeadm would render the settings that were uploaded last, whose files this host may not have.
    install_declared
    join_cluster $kubernetes/pki/ca.crt control-plane-prepare/control-plane
    wait_for 180 "this API server to be ready" local_api_ready
    touch $kubernetes/quorate/formed $kubernetes/quorate/member
}

# Programs here have the address in their files since the founding. Once the cluster is formed the preview refuses another one.
founded_at() { sed -n 's,^ *server: https://,,p' $kubernetes/admin.conf 2>/dev/null; }

if [ ! -e $kubernetes/quorate/member ]; then
    join
elif [ ! -e $kubernetes/quorate/formed ] && [ -e $kubernetes/admin.conf ] && [ "$(founded_at)" != "$endpoint" ]; then
    refuse "an earlier pulumi up bootstrapped this cluster at $(founded_at), and was interrupted; revert to that endpoint, or start over at $endpoint: pulumi state unprotect --all, pulumi destroy, then pulumi up"
elif [ -e $kubernetes/quorate/formed ]; then
    # Without quorum nobody tells who the members are; then there is nothing to take out.
    ! look_at_members || remove_the_departed
fi
# After an interrupted step, the host may have settings that nobody wants any more.
if [ -e "$applying" ] || [ "$(cat $kubernetes/quorate/applied 2>/dev/null)" != "$configuration" ] || [ -n "$(etcd_override)" ]; then apply_settings; fi
adopt_manifests
