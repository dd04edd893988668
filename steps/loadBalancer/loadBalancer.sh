# Puts HAProxy and keepalived into service; a wrong configuration never reaches a running one. Needs steps.sh, ensureHaproxy.sh
# and endQuietly.sh.
interface=$(limited 10 ip -o -4 addr show to "$address" | awk '{ print $2; exit }')
[ -n "$interface" ] || refuse "no interface has $address; correct the host's address in the configuration"
# A balancer that hears nobody takes the address, whoever has it. So those that the configuration names no more are told on who
# has it: they leave last, and one that was dead may come back. Only a departure ends that (forgetPeer.sh).
former=
peers=
# A package may have brought one of its own.
if grep -qsxF /etc/keepalived/keepalived.conf /var/lib/quorate/files; then
    peers=$(sed -n 's/^ *\(unicast_peer { \)\?\([0-9.]*\)\( }\)\?$/\2/p' /etc/keepalived/keepalived.conf 2>/dev/null) || true
fi
for peer in $peers; do
    [ "$peer" = "$address" ] || grep -qxF "        $peer" /etc/haproxy/quorate/keepalived.conf || former+="    unicast_peer { $peer }"$'\n'
done
filled=$(</etc/haproxy/quorate/keepalived.conf)
filled=${filled/@INTERFACE@/"$interface"}
filled=${filled/@FORMER_PEERS@$'\n'/"$former"}
put_file 0640 /etc/haproxy/quorate/keepalived.filled.conf <<<"$filled"

mkdir -p "$chroot"
said=$(limited 30 haproxy -c -f /etc/haproxy/quorate/haproxy.cfg 2>&1) || refuse "HAProxy refuses the configuration: $said"
said=$(limited 30 keepalived -t -f /etc/haproxy/quorate/keepalived.filled.conf 2>&1) || refuse "keepalived refuses its configuration: $said"

# Reloading a HAProxy that lacks idle-close-on-response fails requests on its keep-alive connections. If that option is all that is
# new, the VIP's owner reloads when the VIP next moves (endConnections.sh).
deferred=
if ! is_changed /etc/haproxy/haproxy.cfg && ! cmp -s /etc/haproxy/{quorate/,}haproxy.cfg &&
    grep -vx ' *option idle-close-on-response' /etc/haproxy/quorate/haproxy.cfg | cmp -s - /etc/haproxy/haproxy.cfg &&
    [ -n "$(limited 10 ip -o -4 addr show to "$vip")" ]; then
    deferred=$(serving_process)
    [ -z "$deferred" ] || echo "$deferred" >"$reload_deferred"
fi
api_servers() { awk '/^[a-z]/ { api = $0 == "backend k8s-api" } api && $1 == "server" { count++ } END { print count + 0 }' "$1" 2>/dev/null || true; }
if [[ $(api_servers /etc/haproxy/haproxy.cfg) = 1 && $(api_servers /etc/haproxy/quorate/haproxy.cfg) -gt 1 ]]; then changed "API server peers"; fi
put_haproxy_file 0644 /etc/haproxy/haproxy.cfg </etc/haproxy/quorate/haproxy.cfg
put_file 0640 /etc/keepalived/keepalived.conf </etc/haproxy/quorate/keepalived.filled.conf

if is_changed /etc/systemd/system/; then limited 60 systemctl daemon-reload; fi
# A reload keeps established connections on the old process.
action=
if { [ -z "$deferred" ] && is_changed /etc/haproxy/haproxy.cfg; } || is_changed "$end_sessions"; then action=reload; fi
ensure_haproxy haproxy.service "$action"
wait_for 60 "HAProxy to answer on its status port" curl --fail --silent --max-time 1 --output /dev/null "http://127.0.0.1:$status_port/healthz"
# A machine that replaces another at the same name and address causes no reload, so it would inherit a drain, such as that of
# `quorate recover`. Health checks keep it out of rotation until its API server is ready.
known=/etc/haproxy/quorate/api-machines
for machine in "${api_machines[@]}"; do
    ! grep -qsxF "$machine" $known || continue
    awk -v name="${machine% *}" '/^[a-z]/ { backend = $2 }
        backend ~ /^k8s-api/ && $1 == "server" && $2 == name { printf "set server %s/%s state ready;", backend, name }
        END { print "" }' /etc/haproxy/haproxy.cfg | admin >/dev/null
done
printf '%s\n' "${api_machines[@]}" | put_file 0644 $known
# The only API server restarts when it gets peers (componentArgs.ts), and an old worker would keep its clients there until the end.
if is_pending "API server peers"; then
    find_old_workers
    end_quietly_in "$old_workers" 15 "src $vip" "fe=k8s-api "
fi
# keepalived reads all of it anew, and an owner of the address keeps it meanwhile.
action=
is_changed /etc/keepalived/keepalived.conf && action=reload
ensure_service keepalived.service "$action"

# With two balancers one of them must hold the address before the next one is touched.
vip_accepts() { [ "$(curl --silent --insecure --max-time 1 --output /dev/null --write-out '%{num_connects}' "https://$vip:$endpoint_port/healthz")" = 1 ]; }
wait_for 60 "a load balancer to hold $vip" vip_accepts
