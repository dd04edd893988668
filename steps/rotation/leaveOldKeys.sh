# Inputs: key_name resources seconds store()
# Includes: ../keys/publish.sh ../keys/reencrypt.sh
# Requires: ../retry.sh common.sh

# Frees the cluster's data of the old keys, while the API servers still have them. Prints the token Secrets that were reissued.
# Needs common.sh, publish.sh and reencrypt.sh.
require_rotation
[ "$(about scope)" != all ] || retry "$seconds" 2 reissue_tokens || { echo "service account tokens could not be reissued" >&2; exit 1; }
[ ${#resources[@]} -gt 0 ] || exit 0
reencrypt "$key_name" "${resources[@]}" || exit 1
# Without the old key, a list at an earlier revision would fail with status 500 instead of 410.
revision=$(store get / -w fields | awk '$1 == "\"Revision\"" { print $3 }')
said=$(store compact --physical "$revision" 2>&1) || [[ $said == *"has been compacted"* ]] || { echo "etcd could not be compacted: $said" >&2; exit 1; }
