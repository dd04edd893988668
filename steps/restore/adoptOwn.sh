# Puts what this cluster has of its own into the data of another one, before an API server reads it. Its last key comes last: once that is newer
# than the snapshot, all is done, and what the API has changed since stays. Needs clients.sh.
set -o pipefail
! grep -qxF -e "$keys_only" "$own_file" || exit 0
last=$(tail -n 1 "$own_file" | cut -d' ' -f1 | base64 -d) && [ -n "$last" ] || { echo "$own_file does not list this cluster's nodes and system objects" >&2; exit 1; }
done_already=$(store get "$last" --keys-only --min-mod-rev $((revision + 1))) || exit 1
[ -z "$done_already" ] || exit 0

for prefix in "${instead[@]}" "${gone[@]}"; do store del "$prefix" --prefix >/dev/null || exit 1; done
# Controllers publish this cluster's authority in each namespace, and pods wait for it: none begins with the other one's.
store get /registry/configmaps/ --prefix --keys-only | { grep '/kube-root-ca\.crt$' || true; } | while read -r key; do
    store del "$key" >/dev/null || exit 1
done || exit 1
while read -r key value; do
    base64 -d <<<"$value" | store put "$(base64 -d <<<"$key")" >/dev/null || exit 1
done <"$own_file"
