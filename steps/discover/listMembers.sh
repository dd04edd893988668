# Requires: ../members/hasData.sh ../members/memberSettings.sh

# Prints the members that this host's etcd member knows, as JSON; `no data` if it has lost the cluster's. Only the peer port responds
# without quorum in every version. Needs memberSettings.sh and has_data.
has_data || { echo "no data"; exit; }
url=$(member_setting initial-advertise-peer-urls)
curl --silent --show-error --fail --http1.1 --noproxy '*' --max-time 10 --cacert "$(member_setting peer-trusted-ca-file)" \
    --cert "$(member_setting peer-cert-file)" --key "$(member_setting peer-key-file)" --url "${url%%,*}/members"
