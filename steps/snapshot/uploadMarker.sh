# Inputs: host run series stores
# Requires: main.sh stores.sh

# While a control plane takes and uploads a scheduled snapshot, it keeps a marker file in the stores, so that the next control plane does
# not start a second one. A marker's name has its time. It is renewed until the upload ends, and expires if its host dies.
marker_renewal=120
marker_lifetime=600

# markers: this cluster's, out of the lines of `files_in`, each after `live` or `expired`.
# shellcheck disable=SC2317 # main.sh dispatches by name
markers() {
    names_with .uploading | awk -v oldest="$series-$(moment $((EPOCHSECONDS - marker_lifetime)))" -v latest="$(latest)" \
        '{ print ($1 > oldest && $1 <= latest ? "live " : "expired ") $1 ".uploading" }'
}

# renew_marker STORES...: replaces $marker. Without a marker there may be a second upload and nothing worse, so errors are ignored.
# shellcheck disable=SC2317 # main.sh dispatches by name
renew_marker() {
    local store previous=$marker
    marker=$series-$(moment "$EPOCHSECONDS")-$host.uploading
    [ "$marker" != "$previous" ] || return 0
    echo "$host" >"$aside/marker"
    for store in "$@"; do
        client 60 copyto "$aside/marker" "$(folder_of "$store")/$marker" && [ -n "$previous" ] && drop "$store" "$previous"
    done
}

# keep_marker STORES...: renews the marker until standard input closes, as it also does when the upload is killed, and then deletes it.
# shellcheck disable=SC2317 # main.sh dispatches by name
keep_marker() {
    local store aside
    aside=$(mktemp -d "$run/XXXXXX") || return
    while read -r -t "$marker_renewal"; [ $? -gt 128 ]; do renew_marker "$@"; done
    for store in "$@"; do drop "$store" "$marker"; done
    rm -rf "$aside"
}

# with_marker COMMAND STORES...: runs the command with these stores.
# shellcheck disable=SC2317 # main.sh dispatches by name
with_marker() {
    local marker='' keeper
    [ ${#stores[@]} -gt 0 ] || { "$@"; return; }
    renew_marker "${@:2}"
    exec 8> >(exec 9>&-; keep_marker "${@:2}")
    keeper=$!
    "$@"
    exec 8>&-
    wait "$keeper"
}
