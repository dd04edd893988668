# A snapshot from before a rotation lists the retired CAs, which aggregated API servers and joining nodes would trust again, and has
# tokens that no API server accepts. This comes first, so that no other failure leaves them. Needs publish.sh and retry.sh.
if [ -e "$pki/cross.pem" ]; then
    retry "$seconds" 2 publish_authorities && retry "$seconds" 2 reissue_tokens >/dev/null ||
        { echo "the retired CAs and tokens could not be replaced in the restored data" >&2; exit 1; }
fi
