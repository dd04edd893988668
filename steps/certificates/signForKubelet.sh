# Signs what the function `request` prints, and keeps the certificate beside its key. Needs useRotated.sh.
cd "$pki" || exit 1
# Before kubelet is stopped, because a rollback must be able to start it.
if embeds_certificate && is_valid kubelet-client-current.pem; then use_rotated || exit 1; fi
authority=$ca_directory/ca
request | openssl x509 -req -CA "$authority.crt" -CAkey "$authority.key" -set_serial "0x$(openssl rand -hex 16)" -days "$days" -sha256 \
    -extfile <(printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=clientAuth\n') -out "$prepared.part" &&
    sync -d "$prepared.part" && mv "$prepared.part" "$prepared.crt"
