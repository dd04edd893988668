# Fails, in words, where an outside authority signs: kubeadm could renew nothing (kubeadm's "external CA mode").
for authority in "${authorities[@]}"; do
    [ -s "$ca_directory/$authority.key" ] || { echo "there is no $ca_directory/$authority.key: this cluster uses an external CA, which must renew the certificates" >&2; exit 1; }
done
