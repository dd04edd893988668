# Whether the hosts that this one cannot do without can be reached. Part of accept.sh.
#
# Nothing listens there yet, so a refused connection is as good as one that opens: both say that packets come through. What
# tells a packet filter is a port that stays silent on a host that answers elsewhere.

# All doors at once, each in a process of its own; those that have said nothing after 2 s say nothing.
knock='
for door in "$@"; do
    {
        said=$({ exec 3<>"/dev/tcp/${door/ //}"; } 2>&1) && said=open
        printf "%s %s\n" "$door" "${said//$'"'\\n'"'/ }"
    } &
done
wait'

# meaning SAID: whether packets come through; what else is known where they do not.
meaning() {
    case $1 in
        open | *refused*) meant=answers ;;
        *route* | *nreachable* | *rohibited*) meant="no route" ;;
        *) meant="no response within 2 s" ;;
    esac
}

# in_words WORDS: with commas between them.
in_words() { printf '%s, ' "$@" | sed 's/, $//'; }

# The first port of a peer is SSH's: it tells whether the host is there, but nobody else needs it.
look_at_peers() {
    local peer words port address said meant there silent doors=() closed=()
    local -A answers=()
    for peer in "${peers[@]}"; do
        words=($peer)
        for port in "${words[@]:2}"; do doors+=("${words[1]} $port"); done
    done
    while read -r address port said; do
        answers["$address $port"]=$said
    done < <(timeout 2 bash -c "$knock" knock "${doors[@]}" </dev/null 2>/dev/null)
    for peer in "${peers[@]}"; do
        words=($peer)
        there=
        silent=()
        for port in "${words[@]:2}"; do
            meaning "${answers["${words[1]} $port"]:-}"
            if [ "$meant" = answers ]; then
                there=1
            elif [ "$port" != "${words[2]}" ]; then
                silent+=("$port ($meant)")
            fi
        done
        if [ -z "$there" ]; then
            closed+=("${words[0]} (${words[1]})")
        elif [ ${#silent[@]} -gt 0 ]; then
            object "${words[0]} (${words[1]}) is up, but unreachable on $(in_words "${silent[@]}"): a firewall on it or in between drops the packets; open these ports between the hosts"
        fi
    done
    [ ${#closed[@]} = 0 ] ||
        caution "no response on any port from $(in_words "${closed[@]}"): off, still booting, or behind a firewall; ports to them were not checked"
}

# A login at another SSH address has not shown that this is the machine at the host's address.
check_own_address() {
    [ -z "${unproven_address-}" ] || [ -n "$(timeout 5 ip -o -4 addr show to "$unproven_address" 2>/dev/null)" ] ||
        object "none of its interfaces has the address $unproven_address; correct its address or its sshAddress"
}

# API servers, candidates for leadership and NFS clients identify themselves by the hostname.
check_hostname() {
    [ -z "${namesakes-}" ] ||
        object "its hostname, $HOSTNAME, is also that of $(in_words "${namesakes[@]}"), and each node needs its own: run hostnamectl set-hostname $name on it"
}

# With host-gw, nodes send pods' packets straight to each other; a router in between knows no way to pods.
look_at_neighbours() {
    local node routed=()
    for node in "${neighbours[@]}"; do
        [[ $(timeout 5 ip -4 route get "$node" 2>/dev/null) != *" via "* ]] || routed+=("$node")
    done
    [ ${#routed[@]} = 0 ] || object "there is a router between it and $(in_words "${routed[@]}"), so pods could not reach each other; set network.mode: vxlan"
}

# Whoever has the virtual address already must be a balancer of this cluster, which then answers for the API.
look_at_address() {
    local said
    [ -n "$virtual_address" ] || return 0
    said=$(timeout 2 bash -c "$knock" knock "$virtual_address" </dev/null 2>/dev/null) || true
    [[ $said != *refused* ]] || object "another machine has ${virtual_address% *}, which is configured as the virtual IP; set endpoint.address to an unused address"
}
