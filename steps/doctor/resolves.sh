# Inputs: dns_address
# Includes: ../cluster/dnsAnswers.sh

# resolves: one reply to three queries is enough, because a CoreDNS pod may just be moving. Needs dnsAnswers.sh.
resolves() {
    local replies
    replies=$(for _ in 1 2 3; do { dns_answers && echo ok; } 2>/dev/null & done; wait)
    grep -qx ok <<<"$replies" || { echo "no address from $dns_address (${replies%%$'\n'*})"; return 1; }
}
