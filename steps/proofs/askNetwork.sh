# Asks pods, each of `pods` a name with address and port, and the cluster's DNS service from this host. Prints what did not answer and
# stops there; prints nothing when all did, every time.
export LC_ALL=C

# ask_pod POD ADDRESS PORT: a refused connection is an answer.
ask_pod() {
    said=$(timeout $patience bash -c "exec 3<>/dev/tcp/$2/$3" 2>&1) && return
    case $said in
        *refused*) ;;
        *route*) echo "no route to pod $1 at $2" ;;
        *) echo "pod $1 at $2 does not respond on port $3" ;;
    esac
}

# ask_dns ADDRESS: for `name`, by the packet `question`. It goes through `dd`, because bash would send one packet for each line, and a
# label of ten letters begins with a newline.
ask_dns() {
    set -- $1 $(timeout $patience bash -c "exec 3<>/dev/udp/$1/53; printf '$question' | dd bs=512 iflag=fullblock >&3; dd bs=512 count=1 <&3 | od -An -tx1 -N8" 2>/dev/null)
    [ "${5#?}" = 0 ] && [ "$8$9" != 0000 ] && [ -n "$9" ] || echo "DNS at $1 does not resolve $name"
}

ask_all() {
    for pod in "${pods[@]}"; do ask_pod $pod & done
    [ -z "$dns" ] || ask_dns "$dns" &
    wait
}

# The whole seconds that a slow host needs just to start the probes do not count.
started=${EPOCHREALTIME/./}
timeout 20 bash -c ': | dd | od' >/dev/null 2>&1
startup=$(((${EPOCHREALTIME/./} - started) * (${#pods[@]} + 2) / 1000000))

# With little patience first: a first packet that comes before routes and tunnels are there is lost, and TCP sends it again only after
# a second.
patience=$startup.2
deadline=$((SECONDS + 10))
for _ in $(seq "$quick_rounds"); do
    [[ -n $(ask_all) && $SECONDS -lt $deadline ]] || break
done
patience=$((startup + 1))
for _ in $(seq "$rounds"); do
    failed=$(ask_all)
    [ -z "$failed" ] || { echo "$failed"; exit 0; }
done
