# inspect_keys [other]: a restored API server could read no Secret that another key has encrypted. With another cluster's state it gets that
# one's keys as well, behind its own: it writes with the first and reads with each (kubernetes.io/docs/tasks/administer-cluster/encrypt-data).
inspect_keys() {
    local theirs=$opened/quorate/encryption.yaml own=$kubernetes/quorate/encryption.yaml
    if [ "${1:-}" = other ]; then
        with_keys "$theirs" "$own" >"$opened/encryption.yaml" || fail "the snapshot and $own must both use the secretbox provider; restore it on the cluster that took it"
    else
        local needed present
        needed=$(key_fingerprints "$theirs" | sort -u) && present=$(key_fingerprints "$own" | sort -u) || { fail "$own cannot be read"; return 1; }
        [ -z "$(comm -23 <(echo "$needed") <(echo "$present"))" ] ||
            fail "its Secrets are encrypted with a key that is missing from $own; add that key on every control plane, or use a later snapshot"
    fi
}

# inspected ARGUMENTS...: `inspect` under this host's lock, followed by the fingerprints of the snapshot's encryption keys.
inspected() { turn 3600 && inspect "$@" && key_fingerprints "$opened/quorate/encryption.yaml"; }

# with_keys THEIRS OWN: the second configuration with the keys of both. Fails when either has none.
with_keys() {
    grep -q secretbox: "$1" && awk '
        $2 == "name:" { name = $3 }
        $1 != "secret:" { if (NR != FNR) print; next }
        NR == FNR { names[++count] = name; secrets[count] = $2; next }
        {
            print
            indent = substr($0, 1, index($0, "secret:") - 1)
            for (; given < count; given++) printf "%s- name: %s\n%ssecret: %s\n", substr(indent, 3), names[given + 1], indent, secrets[given + 1]
        }
        END { exit !given }' "$1" "$2"
}

# peer_of MEMBERS: this host's address, out of NAME=URL,...
peer_of() { tr , '\n' <<<"$1" | sed -n "s/^$host=//p"; }
