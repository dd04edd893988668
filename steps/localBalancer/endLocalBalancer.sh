# Takes a node's own load balancer away, when nobody dials it any more. Needs steps.sh, dial.sh.
[ ! -e "$former" ] || dial "$(<"$former")"

nobody_dials() {
    local clients
    clients=$(timeout 10 ss -Htnp state established "dst ${server#https://}") || { echo "ss could not list the connections"; return 1; }
    [ -z "$clients" ] || { echo "$clients"; return 1; }
}
rm -f "$baseline"/local-balancer.{list,sh}
if [ -e "$unit_file" ]; then
    # kube-proxy is told already, and begins anew on a few nodes at a time.
    wait_for 500 "all clients on this node to disconnect from $server" nobody_dials
    changed "${unit_file##*/} ended"
    limited 60 systemctl disable --quiet --now "${unit_file##*/}"
    rm -f "$config" "$rendered" "$unit_file"
fi
limited 60 systemctl daemon-reload
rm -f "$former"
