# Has everything written anew that keys of another cluster have made: tokens that its service-account key has signed, and Secrets that its
# encryption key has encrypted (kubernetes.io/docs/tasks/administer-cluster/encrypt-data). Needs clients.sh, retry.sh, reencrypt.sh.

# A snapshot of this cluster may have Secrets under the current key, too, which the API server would not write again.
if grep -qsxF -e "$keys_only" "$own_file"; then
    reencrypt "$(awk '$2 == "name:" { print $3; exit }' "$keys")" secrets
    exit
fi

# A token that is missing is made by controllers; they keep one that is there, whoever has signed it.
renew_tokens() {
    local found namespace name
    found=$(api get secrets -A --field-selector type=kubernetes.io/service-account-token -o go-template='{{range .items}}{{.metadata.namespace}} {{.metadata.name}}{{"\n"}}{{end}}') || return
    while read -r namespace name; do
        [ -z "$name" ] || api -n "$namespace" patch secret "$name" --type merge -p '{"data":{"token":null}}' >/dev/null || return
    done <<<"$found"
}

# left: the keys of Secrets that nobody has written since the snapshot.
left() { store get /registry/secrets/ --prefix --keys-only --max-mod-rev "$revision" | sed '/^$/d'; }

# in_parts: reads such keys; prints lines of a namespace and some names in it.
in_parts() { awk -F/ '$4 != space || ++count > 200 { if (space) print space names; space = $4; names = ""; count = 1 } { names = names " " $5 } END { if (space) print space names }'; }

rewrite() {
    local namespace names
    while read -r namespace names; do
        # Whoever changed one meanwhile has written it anew, too.
        api -n "$namespace" get secrets $names --ignore-not-found -o json | api -n "$namespace" replace -f - 2>&1 >/dev/null
    done < <(left | in_parts) >"$said_file"
    remaining=$(set -o pipefail; left) && [ -z "$remaining" ]
}

said_file=$(mktemp)
trap 'rm -f "$said_file"' EXIT
retry "$seconds" 2 renew_tokens || { echo "service account tokens could not be renewed" >&2; exit 1; }
retry "$seconds" 2 rewrite || { echo "$(grep -c . <<<"$remaining") Secrets could not be re-encrypted, such as ${remaining%%$'\n'*}: $(tail -n 1 "$said_file")" >&2; exit 1; }
# The add-ons' rights and settings, as the last `pulumi up` has them.
[ ! -e "$addons" ] || retry "$seconds" 2 api apply --server-side --force-conflicts --field-manager=quorate -f "$addons" >/dev/null
