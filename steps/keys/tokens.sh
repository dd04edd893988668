# key_id PRIVATE_KEY: the `kid` of the service account tokens that it signs (keyIDFromPublicKey in kubernetes' pkg/serviceaccount/jwt.go).
key_id() { openssl pkey -in "$1" -pubout -outform DER | openssl dgst -sha256 -binary | base64 -w0 | tr '+/' '-_' | tr -d =; }

# is_signed_by KEY_ID TOKEN
is_signed_by() {
    local header=${2%%.*}
    while ((${#header} % 4)); do header+="="; done
    [[ $(tr _- '/+' <<<"$header" | base64 -d 2>/dev/null | tr -d '\0') == *"\"$1\""* ]]
}
