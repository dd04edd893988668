# Signs what the function `request` prints, and keeps the certificate beside its key.
cd "$pki" || exit 1
authority=$ca_directory/ca
request | openssl x509 -req -CA "$authority.crt" -CAkey "$authority.key" -set_serial "0x$(openssl rand -hex 16)" -days "$days" -sha256 \
    -extfile <(printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=clientAuth\n') -out "$prepared.part" &&
    sync -d "$prepared.part" && mv "$prepared.part" "$prepared.crt"
