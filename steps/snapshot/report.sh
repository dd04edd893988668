# What `quorate status` and monitoring know of snapshots: the end of each look.

# epoch_of NAME: when it was taken.
epoch_of() {
    local time=${1:$((${#series} + 1)):15}
    date -u -d "${time:0:4}-${time:4:2}-${time:6:2} ${time:9:2}:${time:11:2}:${time:13:2}" +%s
}

# put FILE: makes it hold standard input, whole or not at all.
put() { cat >"$1.new" && mv -f "$1.new" "$1"; }

# conclude: writes down what this look has found, and tells the webhook when something begins to fail.
conclude() {
    local store failure= before=
    before=$(sed -n 's/^failure //p' "$home/state" 2>/dev/null)
    [ ! -s "$aside/failures" ] || failure=$(paste -sd'|' "$aside/failures" | sed 's/|/; /g')
    {
        printf 'looked %s\n' "$EPOCHSECONDS"
        for store in "${!newest[@]}"; do printf 'newest %s %s\n' "${newest[$store]:-none}" "$store"; done
        [ -z "$failure" ] || printf 'failure %s\n' "$failure"
    } | put "$home/state"
    metrics "$failure" | (umask 022; mkdir -p "$metrics" && put "$metrics/quorate-snapshot.prom")
    [ -n "$failure" ] || return 0
    [ -n "$before" ] || notify "$failure"
    return 1
}

metrics() {
    local store
    printf '# HELP quorate_snapshot_newest_seconds When the newest verified snapshot in a store was taken, as Unix time.\n# TYPE quorate_snapshot_newest_seconds gauge\n'
    for store in "${!newest[@]}"; do
        [ -z "${newest[$store]}" ] || printf 'quorate_snapshot_newest_seconds{cluster="%s",store="%s"} %s\n' "$cluster" "$store" "$(epoch_of "${newest[$store]}")"
    done
    printf '# HELP quorate_snapshot_looked_seconds When this host last checked whether a snapshot is due, as Unix time.\n# TYPE quorate_snapshot_looked_seconds gauge\n'
    printf 'quorate_snapshot_looked_seconds{cluster="%s"} %s\n' "$cluster" "$EPOCHSECONDS"
    printf '# HELP quorate_snapshot_failed Whether that check failed.\n# TYPE quorate_snapshot_failed gauge\n'
    printf 'quorate_snapshot_failed{cluster="%s"} %s\n' "$cluster" "$([ -z "$1" ]; echo $?)"
}

# notify TEXT: the address may be a secret itself, so it stands in a file of curl's.
notify() {
    local text=${1//[\"\\]/\'}
    [ -e "$home/webhook" ] || return 0
    curl --silent --show-error --fail --max-time 10 --output /dev/null --config "$home/webhook" --header 'content-type: application/json' \
        --data "{\"cluster\":\"$cluster\",\"host\":\"$host\",\"state\":\"snapshot failed\",\"text\":\"${text//[[:cntrl:]]/ }\"}" || echo "the webhook call failed" >&2
}
