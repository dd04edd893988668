# prove THROUGH REFERENCE NOBODY URL...: prints `failed` with the first answer that is not good, and returns. When all
# were good it prints the URL after `proven`, or after `alike` when a proxy without routes may answer as well. Needs chooseRoute.sh.
prove() {
    through=$1
    shift
    choose "$@"
    for _ in $(seq "$answers"); do
        code=$(ask "$url" "$through")
        # Only a route has a rate limit.
        [ "$code" != 429 ] || continue
        result="returns $code"
        [ "$code" != 000 ] || result="gets no response"
        if [ -n "$expected" ]; then
            [ "$code" = "$expected" ] && continue
            [ "$expected" = 429 ] && [ "$code" -ge 200 ] && [ "$code" -lt 404 ] && continue
            echo "failed $url through $through $result, through $reference $expected"
        else
            [ "$code" -ge 100 ] && [ "$code" -lt 400 ] && continue
            echo "failed $url through $through $result"
        fi
        return 0
    done
    [ $told = yes ] && echo "proven $url" || echo "alike $url"
}
