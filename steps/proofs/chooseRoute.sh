# choose REFERENCE NOBODY URL...: sets url, expected and told: the first URL whose answer through the reference says that its proxy
# has read a route. A 404 does not, even where NOBODY, a URL under a name that nobody has, gets something else, as from a catch-all:
# it is what proxies without routes say (TRAPS 63); and 400 is said to a path that is no URL's, such as an expression. Where there is
# no such URL, a catch-all's answer to NOBODY is asked for, or the first URL's, or where that one is silent nobody's; where both are,
# or without a reference, any answer below 400 is good.
choose() {
    reference=$1 url=$3 expected= told=yes
    [ -n "$reference" ] || return
    nobody_url=$2 nobody=$(ask "$2" "$reference")
    shift 2
    for route in "$@"; do
        code=$(ask "$route" "$reference")
        [ "$route" != "$1" ] || expected=$code
        case $code in
            "$nobody" | 404 | 400 | 000) ;;
            *) url=$route expected=$code; return ;;
        esac
        [ $(($(date +%s) - began)) -lt "$search_seconds" ] || break
    done
    told=no
    case $nobody in
        404) [ "$expected" != 000 ] || { url=$nobody_url expected=404; } ;;
        000) [ "$expected" != 000 ] || expected= ;;
        *) url=$nobody_url expected=$nobody ;;
    esac
}
command -v curl >/dev/null || { echo "curl is missing" >&2; exit 1; }
began=$(date +%s)

# ask URL ADDRESS:PORT: the status of the answer that comes from there, whatever the URL says. $proxy_protocol is empty or `yes`.
ask() {
    curl --silent --insecure --globoff --noproxy '*' --max-time 2 --output /dev/null --write-out '%{http_code}' ${proxy_protocol:+--haproxy-protocol} --connect-to "::$2" "$1"
}
