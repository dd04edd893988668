# blocked_sources TABLE: prints a line with the address and the packet count of each source that the table has recorded, the busiest first.
blocked_sources() {
    local family
    for family in ip ip6; do timeout 10 nft list set inet "$1" "blocked-$family"; done |
        tr ',{' '\n' | awk '{ for (i = 2; i < NF; i++) if ($i == "packets") print $1, $(i + 1) }' | sort -k2,2nr -k1,1
}
