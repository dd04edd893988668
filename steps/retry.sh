# retry SECONDS PAUSE COMMAND...: until COMMAND succeeds, for so many seconds by the host's clock, and once at least. Counted rounds
# would last longer than planned on a busy host, and whoever waits for the end has given up by then.
retry() {
    local end=$(($(date +%s) + $1)) pause=$2
    shift 2
    until "$@"; do
        sleep "$pause"
        [ "$(date +%s)" -lt "$end" ] || return 1
    done
}
