# Prints what etcd on this control plane is full of, the largest kind of object first: `fill COUNT BYTES PREFIX`. Bytes are reckoned up from
# fifty of each kind, because no member can tell all of a full database at once.
# Needs the function `store`, which runs `etcdctl get`.
sample=50
set -o pipefail
# /registry/KIND/..., or /registry/GROUP/KIND/... for custom resources.
store / --prefix --keys-only |
    awk -F/ 'NF > 2 { count["/" $2 "/" $3 ($3 ~ /\./ ? "/" $4 : "")]++ } END { for (prefix in count) print count[prefix], prefix }' |
    while read -r count prefix; do
        bytes=$(store "$prefix/" --prefix --limit "$sample" --print-value-only </dev/null | wc -c) || exit 1
        echo "fill $count $((bytes * count / (count < sample ? count : sample))) $prefix"
    done | sort -k3,3nr | head -n 5
