# Inputs: pki seconds
# Requires: ../keys/metricsServer.sh ../keys/publish.sh ../retry.sh

# A snapshot from before a rotation lists the retired CAs, which aggregated API servers and joining nodes would trust again, and has
# tokens that no API server accepts. This comes first, so that no other failure leaves them. Needs publish.sh, metricsServer.sh and retry.sh.
if [ -e "$pki/cross.pem" ]; then
    { retry "$seconds" 2 publish_authorities && retry "$seconds" 2 reissue_tokens >/dev/null; } ||
        { echo "the retired CAs and tokens could not be replaced in the restored data" >&2; exit 1; }
    # The snapshot's pods may start before the controller manager has replaced the retired CA. If this fails, `quorate status` reports them.
    [ -z "$(own_metrics_server)" ] || { retry 120 2 pods_trust "$pki/ca.crt" && retry 60 2 restart_metrics_server "$pki/ca.crt"; } || :
fi
