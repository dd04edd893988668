# Inputs: api_port

# Prints the API servers that the node-local proxy of this node's kubelet reaches, as `upstream`, a tab and an address, and stops at two.
# A file would not show what the proxy has loaded, so this opens up to 48 connections to it. Prints nothing without such a proxy.
server=$(awk '$1 == "server:" { print $2; exit }' /etc/kubernetes/kubelet.conf 2>/dev/null)
[[ $server =~ //(localhost|127\.[0-9.]+|\[::1\]):([0-9]+) ]] || exit 0
port=${BASH_REMATCH[2]} address=$(tr -d '[]' <<<"${BASH_REMATCH[1]}")
owners=$(timeout 5 ss -Hltnp "sport = :$port" | grep -o 'pid=[0-9]*,' | sort -u)
[ -n "$owners" ] || exit 0

# A proxy that prefers one server shows no other while that one works.
pid=${owners%%,*}
! grep -qsE '^[^#]*(\sbackup\b|balance +(first|source)|\shash )' \
    "/proc/${pid#pid=}"/root{/etc/nginx/nginx.conf,/etc/haproxy/haproxy.cfg,/usr/local/etc/haproxy/haproxy.cfg} || exit 0

upstreams() {
    timeout 5 ss -Htnp state established "sport != :$port and dport = :$api_port" | grep -F "$owners" |
        awk '{ sub(/:[0-9]+$/, "", $4); gsub(/[][]/, "", $4); print "upstream\t" $4 }'
}

found=$(upstreams | sort -u)
for _ in {1..12}; do
    [[ $found != *$'\n'* ]] || break
    # shellcheck disable=SC2034 # The connections only have to stay open.
    for _ in {1..4}; do exec {connection}<>"/dev/tcp/$address/$port" || exit 0; done
    sleep 0.25
    found=$({ echo "$found"; upstreams; } | sort -u | grep .)
done
echo "$found"
