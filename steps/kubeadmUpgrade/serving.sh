# Includes: ../manifests/serving.sh ../apiServer/apiFlag.sh

# Replaces is_serving of manifests/serving.sh, for a controller manager or scheduler whose address and port others have chosen.
# Needs apiFlag.sh.

# is_healthy SCHEME ADDRESS PORT: port 0 turns the endpoint off.
is_healthy() {
    local host=$2
    case $host in
        "" | 0.0.0.0 | ::) host=127.0.0.1 ;;
        *:*) host="[$host]" ;;
    esac
    [ "$3" = 0 ] || curl --fail --silent --show-error --max-time 3 --insecure --noproxy '*' --output /dev/null "$1://$host:$3/healthz"
}

is_serving() {
    local port default=10257
    [ "$1" != kube-scheduler ] || default=10259
    port=$(api_flag secure-port "$1")
    is_healthy https "$(api_flag bind-address "$1")" "${port:-$default}"
}
