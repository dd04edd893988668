# Inputs: client readyz_url

# readyz SECONDS: prints what this host's API server returns for /readyz, and the HTTP status as the last line. If the server refuses
# anonymous requests and $client names a certificate, it is queried again with that.
readyz() {
    local answer request=(--silent --show-error --insecure --write-out '\n%{http_code}' "$readyz_url")
    answer=$(curl --max-time "$1" "${request[@]}") || { echo "$answer"; return 1; }
    [[ -n $client && $answer == *40[13] ]] || { echo "$answer"; return; }
    curl --max-time "$1" --cert "$client.crt" --key "$client.key" "${request[@]}"
}
