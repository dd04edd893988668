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
# By URL, since the last successful probe: how many have timed out, and how many may.
declare -A timeouts=() thresholds=()

request() {
    curl --max-time "$seconds" --silent --no-progress-meter --noproxy '*' --http1.1 --cacert $pki/etcd/ca.crt \
        --cert $pki/apiserver-etcd-client.crt --key $pki/apiserver-etcd-client.key "$@"
}

# probe URL...: prints a line for each member, with curl's exit code, the HTTP status and the duration.
probe() {
    local url transfers=()
    for url; do
        transfers+=(--output /dev/null "$url/readyz")
        ((${timeouts[$url]-0} > 0 && ${timeouts[$url]-0} < threshold)) || continue
        request "$url/metrics" | sed -n "s|^etcd_disk_defrag_inflight 1$|$url defragmenting|p" &
    done
    request --parallel --parallel-immediate --write-out '%{url} %{exitcode} %{http_code} %{time_total}\n' "${transfers[@]}"
}

# close_if_stalled ADDRESS:PORT: after a network outage, TCP's backoff stalls connections for up to as long again, while the API server
# is ready. The member's end stalls too, which is invisible here, so one stalled connection stands for all.
close_if_stalled() {
    local backoff='timer:\((on|persist),[^,]*,([4-9]|[0-9]{2})\)'
    [[ $(timeout 5 ss -Htno state established dst "$1") =~ $backoff ]] || return
    echo "etcd member $1 is reachable again; closing its stalled connections"
    timeout 5 ss --kill -tn state established dst "$1" >/dev/null 2>&1
}

# find_unresponsive URL...: sets `unresponsive`. Fails unless a majority responds in half the timeout; otherwise there is an
# election, or this host is slow.
find_unresponsive() {
    local url result status duration prompt=0
    while read -r url result status duration; do
        url=${url%/readyz}
        # A member that refuses connections may be shutting down gracefully, and the API server notices that itself.
        case "$result $status" in
            "0 200")
                ((${timeouts[$url]-0} < threshold)) || close_if_stalled "${url#https://}"
                timeouts[$url]=0 thresholds[$url]=$threshold
                prompt=$((prompt + (10#${duration/[.,]/} < seconds * 500000)))
                ;;
            "28 "*) timeouts[$url]=$((${timeouts[$url]-0} + 1)) ;;
            "defragmenting ") thresholds[$url]=$defrag_threshold ;;
        esac
    done < <(probe "$@")
    unresponsive=()
    for url; do
        ((${timeouts[$url]-0} < ${thresholds[$url]-$threshold})) || unresponsive+=("${url#https://}")
    done
    ((prompt * 2 > $#))
}

# eject ADDRESS:PORT...: only these, and only for a few probes, so that nothing stays blocked if this script dies or etcd loses its
# majority. A named set could expire them too, but crashes older kube-proxies (kubernetes#136786).
eject() {
    local member port match rule rules=() spared=()
    # A snapshot in progress may be the reason that the member is slow.
    for port in $(timeout 5 ss -Htnp state established | awk '/"etcdctl"/ { sub(/.*:/, "", $3); print $3 }'); do
        rules+=("tcp sport $port accept") spared+=(and sport '!=' ":$port")
    done
    for member; do
        # The unit's group exempts the probes. A SYN is dropped, because gRPC backs off for longer after a refusal.
        match="ip daddr ${member/:/ tcp dport } meta skgid != ${GROUPS[0]} meta time < $((EPOCHSECONDS + seconds * 5))"
        rules+=("$match tcp flags syn drop" "$match reject with tcp reset")
    done
    {
        echo "add table $table; add chain $table outgoing { type filter hook output priority -10; }; flush table $table"
        for rule in "${rules[@]}"; do echo "add rule $table outgoing $rule"; done
    } | timeout 5 nft -f - || return
    # On a kernel without CONFIG_INET_DIAG_DESTROY, the rule resets each connection at its next packet instead.
    for member; do timeout 5 ss --kill -tn state established dst "$member" "${spared[@]}" >/dev/null 2>&1 || true; done
}

log_change() {
    [ "$1" = "$logged" ] || echo "$1"
    logged=$1
}

# The manifest is read each time: quorate recover edits it, and a restore removes it.
check() {
    local members
    [[ -e $manifest && $(<$manifest) =~ -\ --etcd-servers=([^[:space:]]+) ]] || return
    IFS=, read -ra members <<<"${BASH_REMATCH[1]}"
    find_unresponsive "${members[@]}" || { log_change "no majority of etcd responds in time; if this lasts, run quorate status"; return; }
    [ -z "${unresponsive[*]}$ejected" ] || eject "${unresponsive[@]}" || return
    ejected=${unresponsive[*]}
    log_change "a majority of etcd responds; ejected members: ${ejected:-none}"
}

ejected='' logged=''
while :; do
    sleep "$seconds" &
    interval=$!
    check
    wait $interval || exit
done
