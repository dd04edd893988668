# Prints what etcd on this control plane is full of, the largest kind of object first: `fill COUNT BYTES KIND`. Bytes are reckoned up from
# fifty of each kind, because no member can tell all of a full database at once.
# Needs the function `store`, which runs `etcdctl get`, and the API server's prefix in $registry.
sample=50
set -o pipefail
# /registry/KIND/..., or /registry/GROUP/KIND/... for custom resources.
store / --prefix --keys-only |
    awk -F/ -v registry="$registry" '{ root = index($0, registry "/") == 1 ? registry : "/" $2; $0 = substr($0, length(root) + 2) }
        NF { count[root "/" $1 ($1 ~ /\./ ? "/" $2 : "")]++ } END { for (prefix in count) print count[prefix], prefix }' |
    while read -r count prefix; do
        bytes=$(store "$prefix/" --prefix --limit "$sample" --print-value-only </dev/null | wc -c) || exit 1
        echo "fill $count $((bytes * count / (count < sample ? count : sample))) ${prefix#"$registry"/}"
    done | sort -k3,3nr | head -n 5
