#!/bin/bash
# Keeps this host's API server away from an unresponsive external etcd member (TRAPS 83). Run by quorate-etcd-watchdog.service:
# etcd-watchdog TIMEOUT, which is the timeout and the interval of a probe, in whole seconds.
set -uo pipefail
seconds=$1
manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
pki=/etc/kubernetes/pki
table='inet quorate-etcd-watchdog'
# An ejection aborts the writes in flight. A defragmenting member will complete them, unless its own timeout of 7 s passes first.
threshold=2 defrag_threshold=7
# By URL: the probes that have timed out since the last successful one.
declare -A timeouts=()

request() {
    curl --max-time "$seconds" --silent --no-progress-meter --noproxy '*' --http1.1 --cacert $pki/etcd/ca.crt \
        --cert $pki/apiserver-etcd-client.crt --key $pki/apiserver-etcd-client.key "$@"
}

# probe URL...: prints a line for each member, with curl's exit code, the HTTP status and the duration.
probe() {
    local url transfers=()
    for url; do
        transfers+=(--output /dev/null "$url/readyz")
        ((${timeouts[$url]-0} > 0 && ${timeouts[$url]-0} < defrag_threshold)) || continue
        request "$url/metrics" | sed -n "s|^etcd_disk_defrag_inflight 1$|$url defragmenting|p" &
    done
    request --parallel --parallel-immediate --write-out '%{url} %{exitcode} %{http_code} %{time_total}\n' "${transfers[@]}"
}

# find_unresponsive URL...: sets `unresponsive`. Members are blamed only while a majority responds in half the timeout; otherwise
# there is an election, or this host is slow.
find_unresponsive() {
    local url result status duration prompt=0
    local -A thresholds=()
    while read -r url result status duration; do
        url=${url%/readyz}
        # A member that refuses connections may be shutting down gracefully, and the API server notices that itself.
        case "$result $status" in
            "0 200") timeouts[$url]=0 prompt=$((prompt + (10#${duration/[.,]/} < seconds * 500000))) ;;
            "28 "*) timeouts[$url]=$((${timeouts[$url]-0} + 1)) ;;
            "defragmenting ") thresholds[$url]=$defrag_threshold ;;
        esac
    done < <(probe "$@")
    ((prompt * 2 > $#)) || return
    unresponsive=()
    for url; do
        ((${timeouts[$url]-0} < ${thresholds[$url]-$threshold})) || unresponsive+=("${url#https://}")
    done
}

# eject ADDRESS:PORT...: only these, and only for a few probes, so that nothing stays blocked if this script dies or etcd loses its
# majority. The unit's group exempts the probes. A SYN is dropped, because gRPC backs off for longer after a refusal.
eject() {
    local member elements='' blocked="ip daddr . tcp dport @ejected meta skgid != ${GROUPS[0]}"
    for member; do elements+="add element $table ejected { ${member/:/ . } timeout $((seconds * 5))s }; "; done
    timeout 5 nft -f - <<RULES
add table $table
add set $table ejected { type ipv4_addr . inet_service; flags timeout; }
add chain $table outgoing { type filter hook output priority -10; }
flush chain $table outgoing
add rule $table outgoing $blocked tcp flags syn drop
add rule $table outgoing $blocked reject with tcp reset
flush set $table ejected
$elements
RULES
    # On a kernel without CONFIG_INET_DIAG_DESTROY, the rule resets each connection at its next packet instead.
    for member; do timeout 5 ss --kill --tcp --numeric state established dst "$member" >/dev/null 2>&1; done
}

# The manifest is read each time: quorate recover edits it, and a restore removes it.
check() {
    local members
    [[ -e $manifest && $(<$manifest) =~ -\ --etcd-servers=([^[:space:]]+) ]] || return
    IFS=, read -ra members <<<"${BASH_REMATCH[1]}"
    find_unresponsive "${members[@]}" || return
    [ -z "${unresponsive[*]}$ejected" ] || eject "${unresponsive[@]}"
    [ "${unresponsive[*]}" = "$ejected" ] || echo "ejected etcd members: ${unresponsive[*]:-none}"
    ejected=${unresponsive[*]}
}

ejected=
while :; do
    sleep "$seconds" &
    interval=$!
    check
    wait $interval || exit
done
