# Inputs: seconds api() store()
# Includes: ../apiServer/apiFlag.sh
# Requires: ../retry.sh

# reencrypt KEY_NAME RESOURCE...: rewrites the objects that etcd holds under any other key, and verifies that none is left. An empty patch
# changes no object, but the API server stores it again with its first key. Needs clients.sh and retry.sh.
reencrypt() {
    local key_name=$1 resource left said prefix
    prefix=$(etcd_prefix)
    for resource in "${@:2}"; do
        retry "$seconds" 2 rewrite_all && continue
        echo "$resource could not be re-encrypted${left:+, such as ${left%%$'\n'*}}: ${said##*$'\n'}" >&2
        return 1
    done
}

# stale_objects: prints their namespaces and names. One namespace at a time, because etcd builds each response in memory.
stale_objects() (
    set -o pipefail
    store get "$prefix/$resource/" --prefix --keys-only | awk -F/ 'NF > 1 && !seen[$(NF - 1)]++ { print $(NF - 1) }' | while read -r namespace; do
        store get "$prefix/$resource/$namespace/" --prefix -w fields | cut -b -1000 | awk -v name="$key_name" '
            $1 == "\"Key\"" { last = split(substr($3, 2, length($3) - 2), key, "/") }
            $1 == "\"Value\"" && $3 !~ "^\"k8s:enc:[a-z]+:v1:" name ":" { print key[last - 1], key[last] }' || exit
    done
)

# count_listed: reads a list's first page, of at most one object, and prints the length of the whole list.
# shellcheck disable=SC2317 # called by retry
count_listed() { awk -F'"remainingItemCount":' '{ total += $2 + /"items":\[\{/ } END { print total + 0 }'; }

# shellcheck disable=SC2317 # called by retry
rewrite_all() {
    local words listed stored
    said="the API or etcd does not respond"
    # Objects that lie elsewhere would pass as re-encrypted, and then lose their key.
    listed=$(set -o pipefail; api get --raw "/api/v1/$resource?limit=1" | count_listed) || return
    stored=$(set -o pipefail; store get "$prefix/$resource/" --prefix --keys-only | sed '/^$/d' | wc -l) || return
    ((stored >= listed)) || { said="the API lists $listed, but etcd has $stored below $prefix"; return 1; }
    left=$(stale_objects) || return
    [ -n "$left" ] || return 0
    said=$(awk '$1 != space || ++count > 50 { printf "%s%s", (NR > 1 ? "\n" : ""), $1; space = $1; count = 1 } { printf " %s", $2 } END { print "" }' <<<"$left" |
        while read -ra words; do
            api -n "${words[0]}" patch "$resource" --type merge -p '{}' -- "${words[@]:1}" 2>&1 >/dev/null </dev/null
        done)
    left=$(stale_objects) && [ -z "$left" ]
}
