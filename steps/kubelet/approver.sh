#!/bin/bash
# Approves a kubelet's request for a serving certificate if it names exactly the host's own name and address. Run by
# quorate-approver.service: approver SERVER NODES, where the file NODES has a line for each node, with its name and the
# subjectAltName that it may have, as DER in hex.
set -uo pipefail
server=$1 nodes=$2
api() { timeout "$1" kubectl --kubeconfig /etc/kubernetes/admin.conf --server "$server" "${@:2}"; }

# names_in REQUEST: compared as DER, because a name can contain whatever separates names in text.
names_in() {
    local pem parsed marker=':X509v3 Subject Alternative Name$'
    pem=$(base64 -d <<<"$1")
    # Among several PEM blocks, OpenSSL and the signer might choose different ones.
    [[ $pem == -----BEGIN* && $pem != *BEGIN\ *BEGIN\ * ]] || return
    parsed=$(openssl req -outform DER <<<"$pem" | openssl asn1parse -inform DER) || return
    # A subject can imitate these lines, but the real ones are then there, too.
    [ "$(grep -c "$marker" <<<"$parsed")" = 1 ] || return
    grep -A1 "$marker" <<<"$parsed" | sed -n '2s/^.* OCTET STRING *\[HEX DUMP\]://p'
}

review() { # review NAME REQUEST USER
    local allowed
    allowed=$(awk -v user="$3" 'user == "system:node:" $1 { print $2 }' "$nodes")
    if [ -n "$allowed" ] && [ "$(names_in "$2")" = "$allowed" ]; then
        api 30 certificate approve -- "$1" </dev/null
    else
        echo "not approving $1: it does not come from a node of the cluster, or does not have exactly that node's name and address"
    fi
}

# The requester chooses the name, so it is URL-encoded, and cannot add fields or lines.
# shellcheck disable=SC2016 # a Go template
pending='{{if not .status.conditions}}{{urlquery .metadata.name}} {{.spec.request}} {{urlquery .spec.username}}{{"\n"}}{{end}}'
# systemd restarts the script when the watch or an approval fails, which lists the pending requests again.
while read -r name request user; do
    review "$name" "$request" "${user//%3A/:}" || exit
done < <(api 1h get certificatesigningrequests --field-selector spec.signerName=kubernetes.io/kubelet-serving --watch -o "go-template=$pending")
