# Inputs: aside home run
# Requires: common.sh

# An SSH server has several host keys, and a store pins one. The rclone of Debian and Ubuntu cannot ask for a key type, so it is shown
# another key and refuses it. OpenSSH's client can ask, and then has the server prove which other keys it holds (UpdateHostKeys in
# ssh_config(5)). Only keys proven that way are trusted.

# learned_host_keys STORE: the path of its proven keys. They last until the next boot, or until a pin changes.
# shellcheck disable=SC2317 # main.sh dispatches by name
learned_host_keys() { echo "$run/known_hosts-$1-$(digest <"$home/known_hosts")"; }

# store_option STORE OPTION: its value in rclone's configuration.
# shellcheck disable=SC2317 # main.sh dispatches by name
store_option() { sed -n "/^\[$1\]\$/,/^\$/s/^$2 = //p" "$home/stores.conf"; }

# learn_host_keys STORE: fails with the reason in $aside/said.
# shellcheck disable=SC2317 # main.sh dispatches by name
learn_host_keys() {
    local server port pinned=$aside/pinned status file
    server=$(store_option "$1" host)
    port=$(store_option "$1" port)
    awk -v name="[$server]:$port" '$1 == name { print "store", $2, $3 }' "$home/known_hosts" | sort -u >"$pinned"
    cp "$pinned" "$aside/proven"
    store_option "$1" key_pem | sed 's/\\n/\n/g' >"$aside/identity"
    timeout 60 sftp -F /dev/null -b - -P "$port" -i "$aside/identity" -o User="$(store_option "$1" user)" -o IdentitiesOnly=yes \
        -o ConnectTimeout=15 -o HostKeyAlias=store -o CheckHostIP=no -o StrictHostKeyChecking=yes -o UpdateHostKeys=yes \
        -o UserKnownHostsFile="$aside/proven" -o GlobalKnownHostsFile=/dev/null "[$server]" <<<pwd >/dev/null 2>"$aside/said"
    status=$?
    rm -f "$aside/identity"
    if grep -q 'Host key verification failed' "$aside/said"; then
        echo "$server does not have the pinned hostKey; compare it with: ssh-keyscan -p $port $server" >"$aside/said"
        return 1
    elif [ "$status" = 127 ] || { [ "$status" = 0 ] && cmp -s "$pinned" "$aside/proven"; }; then
        echo "this rclone cannot choose among the host keys of $server, and OpenSSH's sftp is missing here or could not learn them;" \
            "pin the server's ECDSA key as hostKey (its RSA key if it has none), or install a current rclone" >"$aside/said"
        return 1
    fi
    [ "$status" = 0 ] || return 1
    file=$(learned_host_keys "$1")
    awk -v name="[$server]:$port" '{ print name, $2, $3 }' "$aside/proven" >"$aside/learned" && mv -f "$aside/learned" "$file"
}
