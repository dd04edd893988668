# Requests /readyz as HAProxy's check would: over TLS, with HTTP/1.0 and without credentials. Prints each server, a tab and the HTTP
# status, which is 000 without a response.
command -v curl >/dev/null || { printf 'missing\tcurl\n'; exit 0; }
for server in "${servers[@]}"; do
    printf '%s\t%s\n' "$server" "$(curl --disable --max-time 5 --silent --insecure --http1.0 --no-alpn --noproxy '*' --globoff \
        --output /dev/null --write-out '%{http_code}' "https://$server/readyz")" &
done
wait
