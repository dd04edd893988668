#!/bin/bash
# Keeps this host's API server away from an unresponsive external etcd member (TRAPS 83). Run by quorate-etcd-watchdog.service:
# etcd-watchdog TIMEOUT, which is the timeout and the interval of a probe, in whole seconds.
set -uo pipefail
seconds=$1
manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
pki=/etc/kubernetes/pki
table='inet quorate-etcd-watchdog'
# An ejection aborts the writes in flight. A defragmenting member will complete them, unless its own request timeout passes first.
threshold=2 defrag_threshold=$((2 + 5 / seconds))
# A member that is ejected twice within flap_window probes must pass flap_hold probes in a row to be unblocked.
flap_window=300 flap_hold=30
# Everything is indexed by a member's ADDRESS:PORT. Since the last successful probe: how many have timed out, and how many may.
declare -A timeouts=() thresholds=()
# Successful probes in a row; for an ejected member, how many it needs; the probe at which it was last unblocked.
declare -A streaks=() holds=() unblocked_at=()
# The result of the last probe: prompt, slow, timeout or error.
declare -A results=()
# Probes use keep-alive connections, because a new process and TLS handshake each second cost 5% of a core.
declare -A clients=() requests=() responses=()
# A pipe that stays empty: reading it pauses without a new process.
exec {idle}<> <(:)

connect() {
    local request response
    exec {request}<> <(:)
    exec {response}< <(exec openssl s_client -quiet -nocommands -connect "$1" -verify_return_error -verify_ip "${1%:*}" \
        -CAfile $pki/etcd/ca.crt -cert $pki/apiserver-etcd-client.crt -key $pki/apiserver-etcd-client.key <&"$request" 2>/dev/null)
    clients[$1]=$! requests[$1]=$request responses[$1]=$response
}

disconnect() {
    [ -n "${clients[$1]-}" ] || return 0
    local request=${requests[$1]} response=${responses[$1]}
    kill "${clients[$1]}" 2>/dev/null
    exec {request}>&- {response}<&-
    unset "clients[$1]"
}

# is_ready MEMBER: reads a response that has started to arrive.
is_ready() {
    local line length='' from=(-t "$seconds" -u "${responses[$1]}")
    read -r "${from[@]}" line && [[ $line == "HTTP/1.1 200 "* ]] || return
    while read -r "${from[@]}" line && [ "$line" != $'\r' ]; do
        [[ $line != "Content-Length: "* ]] || length=${line//[^0-9]/}
    done
    # Without a length, the connection cannot be reused.
    if [ -z "$length" ] || ! read -r "${from[@]}" -N "$length" line; then disconnect "$1"; fi
}

# probe MEMBER...: queries them concurrently, and sets `results`.
probe() {
    local member poll elapsed=0 started=${EPOCHREALTIME/[.,]/} waiting=$#
    for member; do
        # Readable between two probes means closed.
        [ -z "${clients[$member]-}" ] || ! read -r -t 0 -u "${responses[$member]}" || disconnect "$member"
        [ -n "${clients[$member]-}" ] || connect "$member"
        printf 'GET /readyz HTTP/1.1\r\nHost: %s\r\n\r\n' "$member" >&"${requests[$member]}"
        results[$member]=timeout
    done
    # The count is the limit if the clock is set back.
    for ((poll = 0; waiting > 0 && poll < seconds * 20 && elapsed < seconds * 1000000; poll++)); do
        read -r -t 0.05 -u "$idle"
        elapsed=$((${EPOCHREALTIME/[.,]/} - started))
        for member; do
            [ "${results[$member]}" = timeout ] || continue
            read -r -t 0 -u "${responses[$member]}" || continue
            waiting=$((waiting - 1)) results[$member]=prompt
            ((elapsed - 50000 < seconds * 500000)) || results[$member]=slow
            is_ready "$member" || results[$member]=error
        done
    done
    for member; do [[ ${results[$member]} == prompt || ${results[$member]} == slow ]] || disconnect "$member"; done
}

# defragmenting MEMBER...: prints those whose metrics say so.
defragmenting() {
    local member
    for member; do
        curl --max-time "$seconds" --silent --noproxy '*' --http1.1 --cacert $pki/etcd/ca.crt --cert $pki/apiserver-etcd-client.crt \
            --key $pki/apiserver-etcd-client.key "https://$member/metrics" | sed -n "s|^etcd_disk_defrag_inflight 1$|$member|p" &
    done
}

# close_if_stalled ADDRESS:PORT: after a network outage, TCP's backoff stalls connections for up to as long again, while the API server
# is ready. The member's end stalls too, which is invisible here, so one stalled connection stands for all.
close_if_stalled() {
    local backoff='timer:\((on|persist),[^,]*,([4-9]|[0-9]{2})\)'
    [[ $(timeout 5 ss -Htno state established dst "$1") =~ $backoff ]] || return
    echo "etcd member $1 is reachable again; closing its stalled connections"
    timeout 5 ss --kill -tn state established dst "$1" >/dev/null 2>&1
}

# observe MEMBER...: probes them and updates their counts. Fails unless a majority responds in half the timeout; otherwise there is an
# election, or this host is slow.
observe() {
    local member metrics suspects=() prompt=0
    for member; do ((${timeouts[$member]-0} == 0 || ${timeouts[$member]-0} >= threshold)) || suspects+=("$member"); done
    [ -z "${suspects[*]}" ] || exec {metrics}< <(defragmenting "${suspects[@]}")
    probe "$@"
    if [ -n "${suspects[*]}" ]; then
        while read -r -u "$metrics" member; do thresholds[$member]=$defrag_threshold; done
        exec {metrics}<&-
    fi
    for member; do
        case ${results[$member]} in
            prompt | slow)
                ((${timeouts[$member]-0} < threshold)) || close_if_stalled "$member"
                timeouts[$member]=0 thresholds[$member]=$threshold streaks[$member]=$((${streaks[$member]-0} + 1))
                [ "${results[$member]}" = slow ] || prompt=$((prompt + 1))
                ;;
            timeout) timeouts[$member]=$((${timeouts[$member]-0} + 1)) streaks[$member]=0 ;;
            # A member that refuses connections may be shutting down gracefully, and the API server notices that itself.
            error) streaks[$member]=0 ;;
        esac
    done
    ((prompt * 2 > $#))
}

# choose MEMBER...: sets `chosen` to those to eject or to keep ejected.
choose() {
    local member usable=0
    for member; do [ -n "${holds[$member]-}" ] || ((${streaks[$member]} == 0)) || usable=$((usable + 1)); done
    chosen=()
    for member; do
        if [ -n "${holds[$member]-}" ]; then
            # A member that is ready stays ejected only while a majority is usable without it.
            if ((${streaks[$member]} >= (usable * 2 > $# ? ${holds[$member]} : 1))); then
                holds[$member]='' unblocked_at[$member]=$probes
            fi
        elif ((${timeouts[$member]-0} >= ${thresholds[$member]-$threshold})); then
            holds[$member]=$((probes - ${unblocked_at[$member]--$flap_window} < flap_window ? flap_hold : 1))
        fi
        [ -z "${holds[$member]-}" ] || chosen+=("$member")
    done
}

# eject ADDRESS:PORT...: only these, and only for a few probes, so that nothing stays blocked if this script dies or etcd loses its
# majority. A named set could expire them too, but crashes older kube-proxies (kubernetes#136786).
eject() {
    local member port match rule rules=() spared=() expiry=$((EPOCHSECONDS + seconds * 5))
    # A snapshot in progress may be the reason that the member is slow.
    for port in $(timeout 5 ss -Htnp state established | awk '/"etcdctl"/ { sub(/.*:/, "", $3); print $3 }'); do
        rules+=("tcp sport $port accept") spared+=(and sport '!=' ":$port")
    done
    for member; do
        # The unit's group exempts the probes. A SYN is dropped, because gRPC backs off for longer after a refusal.
        match="ip daddr ${member/:/ tcp dport } meta skgid != ${GROUPS[0]} meta time < $expiry"
        rules+=("$match tcp flags syn drop" "$match reject with tcp reset")
    done
    {
        echo "add table $table; add chain $table outgoing { type filter hook output priority -10; }; flush table $table"
        for rule in "${rules[@]}"; do echo "add rule $table outgoing $rule"; done
    } | timeout 5 nft -f - || return
    # For quorate status.
    echo "$expiry $*" >/run/quorate-etcd-watchdog/ejected
    # On a kernel without CONFIG_INET_DIAG_DESTROY, the rule resets each connection at its next packet instead.
    for member; do
        disconnect "$member"
        timeout 5 ss --kill -tn state established dst "$member" "${spared[@]}" >/dev/null 2>&1 || true
    done
}

log_change() {
    [ "$1" = "$logged" ] || echo "$1"
    logged=$1
}

# The manifest is read each time: quorate recover edits it, and a restore removes it.
check() {
    local member members=()
    if [[ -e $manifest && $(<$manifest) =~ -\ --etcd-servers=([^[:space:]]+) ]]; then
        IFS=, read -ra members <<<"${BASH_REMATCH[1]//https:\/\//}"
    fi
    for member in "${!clients[@]}"; do [[ " ${members[*]} " == *" $member "* ]] || disconnect "$member"; done
    [ -n "${members[*]}" ] || return
    observe "${members[@]}" || { log_change "no majority of etcd responds in time; if this lasts, run quorate status"; return; }
    choose "${members[@]}"
    [ -z "${chosen[*]}$ejected" ] || eject "${chosen[@]}" || return
    ejected=${chosen[*]}
    log_change "a majority of etcd responds; ejected members: ${ejected:-none}"
}

ejected='' logged=''
for ((probes = 0; ; probes++)); do
    sleep "$seconds" &
    interval=$!
    check
    wait $interval || exit
done
