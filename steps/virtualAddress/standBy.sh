# Inputs: router_id table

# On a backup that must not get the VIP: drops the advertisement with priority 0 that keepalived sends as it stops. This backup then
# waits three intervals instead of a fraction of one, and hears the successor first. The chain is deleted with the table of passOn.sh.
timeout 10 nft list table ip "$table" >/dev/null 2>&1 || exit 0

# The second and third bytes of an advertisement are its router ID and priority. Authentication with AH puts 24 bytes before them.
timeout 10 nft -f - <<RULES
table ip $table {
    chain input {
        type filter hook input priority filter; policy accept;
        ip protocol 112 @th,8,8 $router_id @th,16,8 0 drop
        ip protocol 51 @th,0,8 112 @th,200,8 $router_id @th,208,8 0 drop
    }
}
RULES
