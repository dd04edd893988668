# Looking into a snapshot. No host has a key that opens one. The operator's machine has, and keeps it: it unwraps the key of one file, and
# wraps that for a key which this host makes for the moment.
# slice STORE FILE OFFSET BYTES: a part of a file.
slice() {
    if [ ${#stores[@]} = 0 ]; then dd if="$own_disk/$2" iflag=skip_bytes,count_bytes skip="$3" count="$4" bs=1M status=none; else content "$@"; fi
}

# header STORE NAME: this host's key for the moment, and the beginning of the snapshot, which says for whom it is encrypted.
header() {
    local recipient
    # Of whoever never came back.
    find "$run" -name 'age1*' -mmin +300 -delete
    age-keygen -o "$aside/key" 2>/dev/null && recipient=$(age-keygen -y "$aside/key") && mv "$aside/key" "$run/$recipient" &&
        printf '%s\n' "$recipient" && slice "$1" "$2$bundle" 0 16384 | base64 -w0
}

# unpack STORE NAME BYTES RECIPIENT LENGTH HEADER: opens it with a header for that key of the moment in place of its own, which is so long.
# Its database has so many bytes. Sets $opened, the folder with what is in it.
unpack() {
    opened=$staging/opened
    # It goes with this program, whatever comes of it.
    mv "$run/$4" "$aside" 2>/dev/null
    stage && room $(($3 * 3)) || return
    mkdir "$opened"
    phase "decrypting the snapshot"
    { base64 -d <<<"$6"; content "$1" "$2$bundle" | tail -c "+$(($5 + 1))"; } |
        age --decrypt --identity "$aside/$4" 2>"$aside/age" | zstd -dqc 2>/dev/null | timeout 3600 tar -xf - -C "$opened" 2>/dev/null ||
        { fail "$2 cannot be decrypted: $(tail -n 1 "$aside/age")"; return 1; }
    rm -f "$aside/$4"
    phase "checking the database"
    check "$opened/etcd.db"
}

# inspect ARGUMENTS [deep]: opens it as `unpack` does, and says what is in it.
inspect() {
    local key
    unpack "$@" || return
    # The key of an external CA is on no host.
    key=$({ openssl pkey -in "$opened/pki/ca.key" -pubout || { [ ! -e "$opened/pki/ca.key" ] && openssl x509 -in "$opened/pki/ca.crt" -noout -pubkey; }; } 2>/dev/null |
        openssl pkey -pubin -outform DER 2>/dev/null | digest)
    printf 'database %s\nsha256 %s\nauthority sha256:%s\n' "$described" "$database_sha256" "$key"
    printf 'inventory %s\n' "$(tr -d '\n' <"$opened/inventory.json")"
    [ "${7:-}" != deep ] || count_objects "$opened/etcd.db"
}

# alone SECONDS ARGUMENTS...: etcdctl at the member that serves a restored database to nobody else. Both end with this program,
# however that ends: what asks for much is never in a subshell, which would outlive it.
alone() { env -u ETCDCTL_CACERT -u ETCDCTL_CERT -u ETCDCTL_KEY setpriv --pdeathsig TERM timeout "$1" etcdctl --endpoints "unix://$staging/client" --command-timeout "$1s" "${@:2}"; }

# count_objects DATABASE: restores it, lets a member serve it and prints how many objects of each kind it has. The member listens to root
# alone.
count_objects() {
    local restored=$staging/restored member end=$((SECONDS + 300)) said binary
    phase "restoring into a temporary etcd"
    said=$(timeout 3600 etcdutl snapshot restore "$1" --data-dir "$restored" 2>&1) || { fail "etcdutl cannot restore the snapshot: $(tail -n 1 <<<"$said")"; return 1; }
    binary=$(server) || return
    setpriv --pdeathsig KILL "$binary" --data-dir "$restored" --force-new-cluster --listen-client-urls "unix://$staging/client" \
        --advertise-client-urls http://127.0.0.1:1 --listen-peer-urls http://127.0.0.1:0 >"$aside/member" 2>&1 9>&- &
    member=$!
    phase "counting objects"
    until said=$(alone 10 get / --limit 1 --keys-only 2>&1); do
        kill -0 "$member" 2>/dev/null && [ $SECONDS -lt $end ] || { fail "etcd does not start with the restored database: $(tail -n 1 "$aside/member")"; break; }
        sleep 0.2
    done
    [ -s "$aside/failures" ] || { alone 900 get "$registry/" --prefix --keys-only >"$staging/keys" && kinds <"$staging/keys" && namespaces; } ||
        fail "cannot count the objects in the snapshot: $(tail -n 1 "$aside/member")"
    kill "$member" 2>/dev/null
    wait "$member" 2>/dev/null
    [ ! -s "$aside/failures" ]
}

# kinds: counts the keys of objects by their kind: /registry/KIND/..., or /registry/GROUP/KIND/... for custom resources.
kinds() {
    cut -c "$((${#registry} + 2))-" | awk -F/ 'NF { count[$1 ~ /\./ ? $2 "." $1 : $1 == "services" && $2 != "specs" ? $2 : $1]++ }
        END { for (kind in count) print "objects " count[kind] " " kind }' | sort -k3
}

# namespaces: the UID of each, of a hundred at most, by which a restored cluster is known again. Their objects are not encrypted. Only the
# name comes before the UID in them, and it may contain a UUID itself.
namespaces() {
    local key uid
    alone 900 get "$registry/namespaces/" --prefix --keys-only --limit 100 >"$staging/keys" || return
    while read -r key; do
        [ -n "$key" ] || continue
        alone 900 get "$key" --print-value-only >"$staging/value" || return
        uid=$(grep -aoE '[0-9a-f]{8}-([0-9a-f]{4}-){3}[0-9a-f]{12}' "$staging/value" | awk -v name="${key##*/}" '!index(name, $0) { print; exit }')
        printf 'uid %s %s\n' "${key##*/}" "$uid"
    done <"$staging/keys"
}
