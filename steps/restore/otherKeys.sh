# Inputs: keys
# Requires: ../manifests/write.sh ../ownServers.sh

# install_keys FILE: replaces the encryption configuration of a stopped API server, and moves its manifest away. It then reads Secrets with the
# other cluster's key, and writes them with its own. Exits on failure. Needs ownServers.sh and write.sh.
install_keys() {
    hold_manifest kube-apiserver || exit 1
    [ -z "$(own_servers kube-apiserver)" ] || { echo "kube-apiserver is running; expected it to be stopped" >&2; exit 1; }
    [ -e "$keys.own" ] || { cp -p "$keys" "$keys.new" && sync -d "$keys.new" && mv -f "$keys.new" "$keys.own"; } || exit 1
    cp "$1" "$keys.new" && sync -d "$keys.new" && mv -f "$keys.new" "$keys" || exit 1
}
