# Inputs: images requests socket
# Includes: criSocket.sh

# Pulls each of $images that is absent. Like kubeadm, it calls the CRI, so the runtime's mirrors and credentials apply; hosts may have
# no crictl. $requests has a gRPC message for each image. Needs criSocket.sh.
set -euo pipefail
work=$(mktemp -d /run/quorate-pull.XXXXXX)
trap 'rm -rf "$work"' EXIT

# returns_image METHOD REQUEST: a response without an image has only its five-byte prefix.
returns_image() {
    : >"$work/body"
    : >"$work/headers"
    base64 -d <<<"$2" | curl --silent --show-error --max-time 600 --noproxy '*' --http2-prior-knowledge \
        --unix-socket "$socket" --header 'content-type: application/grpc' --header 'te: trailers' \
        --data-binary @- --dump-header "$work/headers" --output "$work/body" "http://localhost/runtime.v1.ImageService/$1" 2>"$work/error"
    [ "$(stat -c %s "$work/body")" -gt 5 ]
}

for index in "${!images[@]}"; do
    if returns_image ImageStatus "${requests[index]}" || returns_image PullImage "${requests[index]}"; then continue; fi
    echo "cannot pull ${images[index]}: $(sed -n 's/^grpc-message: //p' "$work/headers" | cat - "$work/error" | tr -d '\r\n')" >&2
    exit 1
done
