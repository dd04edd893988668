# Includes: ../apiServer/apiFlag.sh

# forget_api_servers: of those that this host's etcd member knows, all that have none of the addresses (kubernetes/kubernetes#86812). Needs
# clients.sh.
forget_api_servers() {
    store get "$(etcd_prefix)/masterleases/" --prefix --keys-only | while read -r key; do
        [[ -z $key || " ${addresses[*]} " == *" ${key##*/} "* ]] || store del "$key" >/dev/null
    done
}
