# Inputs: pki api()
# Includes: tokens.sh

# The copies of the CAs and the tokens in the cluster. Needs clients.sh and tokens.sh.

# as_json FILE: PEM needs no other escapes.
as_json() { printf '"%s"' "$(awk '{ sub(/\r$/, ""); printf "%s\\n", $0 }' "$1")"; }

# publish_authorities: joining nodes trust the CAs of cluster-info. Aggregated API servers trust those of
# extension-apiserver-authentication, to which API servers only ever add.
publish_authorities() {
    local found
    api -n kube-system patch configmap extension-apiserver-authentication --type merge \
        -p "{\"data\":{\"client-ca-file\":$(as_json "$pki/ca.crt"),\"requestheader-client-ca-file\":$(as_json "$pki/front-proxy-ca.crt")}}" >/dev/null || return
    found=$(api -n kube-public get configmap cluster-info --ignore-not-found -o json) || return
    [ -z "$found" ] ||
        sed -E "s|(certificate-authority-data: )[A-Za-z0-9+/=]*|\1$(base64 -w0 <"$pki/ca.crt")|" <<<"$found" | api replace --validate=false -f - >/dev/null
}

# reissue_tokens: empties each token Secret that another key has signed, and prints `reissued` with its name. A controller fills it again.
reissue_tokens() {
    local kid found namespace name token
    kid=$(key_id "$pki/sa.key")
    found=$(api get secrets -A --field-selector type=kubernetes.io/service-account-token \
        -o go-template='{{range .items}}{{if .data.token}}{{.metadata.namespace}} {{.metadata.name}} {{printf "%.200s" .data.token}}{{"\n"}}{{end}}{{end}}') || return
    while read -r namespace name token; do
        if [ -z "$name" ] || is_signed_by "$kid" "$(base64 -d <<<"$token")"; then continue; fi
        api -n "$namespace" patch secret "$name" --type merge -p '{"data":{"token":null}}' >/dev/null || return
        echo "reissued $namespace/$name"
    done <<<"$found"
}
