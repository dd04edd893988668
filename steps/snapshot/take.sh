# is_source: the member at $endpoint answers a linearizable read, so it has all that the cluster has. etcdctl calls every member unhealthy
# while any has an alarm, which is when a snapshot is needed most. Returns 2 when this member's data may be corrupt: etcd names no member when
# it cannot tell which one differs. Sets $said.
is_source() {
    said=$(timeout 10 etcdctl --endpoints "$endpoint" --command-timeout 5s endpoint health 2>&1) && return
    [[ $said == *"Active Alarm(s)"* ]] || return 1
    [[ $said == *CORRUPT* ]] || return 0
    said=$(timeout 10 etcdctl --endpoints "$endpoint" --command-timeout 5s endpoint status -w json 2>&1) && [[ $said =~ \"member_id\":([0-9]+) ]] || return 1
    [[ $said =~ \"(memberID:${BASH_REMATCH[1]} +)?alarm:CORRUPT ]] || return 0
    said="$endpoint has the alarm CORRUPT"
    return 2
}

# copy_former: what the member had before the restore named in $former, as etcd would send it: its sha256 follows.
copy_former() {
    local file=$data/before-$former/snap/db size
    size=$(stat -c %s "$file" 2>/dev/null) || { fail "this host has no etcd data from before restore $former"; return 1; }
    room $((size * 2)) || return
    phase "copying the database" "$staging/etcd.db" "$size"
    { cat "$file" && printf '%b' "$(digest <"$file" | sed 's/../\\x&/g')"; } >"$staging/etcd.db" ||
        fail "$file could not be copied; check whether the disk is full: df $own_disk"
}

# check DATABASE: sets $described, what etcd says of it.
check() {
    local describing intact=0
    timeout 3600 etcdutl snapshot status -w json "$1" >"$aside/described" 2>"$aside/said" &
    describing=$!
    is_intact "$1" || intact=1
    [ $intact = 0 ] || kill $describing
    wait $describing
    [ $intact = 0 ] || return 1
    described=$(<"$aside/described")
    [[ $described =~ \"revision\":[1-9] ]] ||
        fail "etcdutl cannot read the snapshot: ${described:-$(tail -n 1 "$aside/said")}"
}

# is_intact DATABASE: its last 32 bytes are the sha256 of the rest, which etcd has sent with it; sets $database_sha256.
is_intact() {
    local size sent
    size=$(stat -c %s "$1")
    sent=$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')
    database_sha256=$(head -c -32 "$1" | digest)
    [ $((size % 512)) = 32 ] && [ "$sent" = "$database_sha256" ] || fail "the snapshot of the database is damaged: $size bytes with sha256 $database_sha256, expected $sent"
}

# contents: what a snapshot holds beside the database, as far as this host has it.
contents() {
    local file
    for file in "${identity_files[@]}" quorate/cluster.yaml; do [ ! -e "$kubernetes/$file" ] || printf '%s\n' "$file"; done
}

# encrypt FILES: the database and what belongs to it; prints the sha256 of what it has made.
encrypt() {
    timeout 3600 tar -cf - -C "$staging" etcd.db -C "$kubernetes" "$@" -C "$home" inventory.json |
        zstd -q -1 | age "${recipients[@]/#/--recipient=}" >"$staging/$name$bundle" ||
        { fail "the snapshot could not be encrypted; check whether the disk is full: df $own_disk"; return 1; }
    digest <"$staging/$name$bundle" || fail "the encrypted snapshot could not be read; check the disk: df $own_disk"
}

# taken_at: when the database was the member's.
taken_at() { if [ -n "$former" ]; then stat -c %Y "$data/before-$former/snap/db"; else date +%s; fi; }

# take: sets $name and $sha256, and leaves the encrypted snapshot and its manifest in $staging, and nothing in the clear.
take() {
    local files encrypting checked=0
    stage || return
    if [ -n "$former" ]; then copy_former; else healthy && save; fi || return
    name=$series-$(moment "$(taken_at)")-$host$suffix
    mapfile -t files < <(contents)
    phase "checking and encrypting the snapshot" "$staging/$name$bundle" "$(stat -c %s "$staging/etcd.db")"
    # Side by side: both read the whole database.
    encrypt "${files[@]}" >"$aside/sha256" &
    encrypting=$!
    check "$staging/etcd.db" || checked=1
    wait $encrypting && [ $checked = 0 ] || return 1
    sha256=$(<"$aside/sha256")
    manifest "${files[@]}" >"$staging/$name.json" || { fail "the manifest could not be written; check whether the disk is full: df $own_disk"; return 1; }
    rm -f "$staging/etcd.db"
}

# strings TEXTS: a list in JSON; names and hashes only, so nothing needs to be quoted.
strings() { local list; printf -v list '"%s",' "$@"; printf '[%s]' "${list%,}"; }

# running KEY PREFIX DECLARED: the version in this host's active release; the declared one may only be staged.
running() { sed -n "s/^$1=/$2/p" /var/lib/quorate/release 2>/dev/null | grep . || printf '%s' "$3"; }

# signing_ca: the hash of the CA in the snapshot. One from a rotation may not be the declared one yet.
signing_ca() {
    local described
    described=$(openssl x509 -in "$kubernetes/pki/ca.crt" -noout -subject -pubkey 2>/dev/null)
    [[ $described == *-generation-* ]] || { printf '%s' "$ca_hash"; return; }
    printf 'sha256:%s' "$(openssl pkey -pubin -outform DER <<<"$described" | digest)"
}

# manifest FILES: one line of JSON, without a secret.
manifest() {
    local time=${name:$((${#series} + 1)):16} encryption=
    time=${time:0:4}-${time:4:2}-${time:6:5}:${time:11:2}:${time:13}
    [ ! -e "$kubernetes/quorate/encryption.yaml" ] || encryption=sha256:$(digest <"$kubernetes/quorate/encryption.yaml")
    printf '{"format":1,"name":"%s","cluster":"%s","founding":"%s","caHash":"%s","takenAt":"%s","host":"%s",' \
        "$name" "$cluster" "$founding" "$(signing_ca)" "$time" "$host"
    printf '"kubernetes":"%s","etcd":"%s","database":%s,"databaseSha256":"%s","encryption":"%s",' \
        "$(running kubernetes v "$kubernetes_version")" "$(running etcd "" "$etcd_version")" "$described" "$database_sha256" "$encryption"
    [ -z "$label" ] || printf '"label":"%s",' "$(tr -d '[:cntrl:]' <<<"$label" | sed 's/["\]/\\&/g')"
    printf '"bytes":%s,"sha256":"%s","recipients":%s,"contents":%s}\n' \
        "$(stat -c %s "$staging/$name$bundle")" "$sha256" "$(strings "${recipients[@]}")" "$(strings etcd.db "$@" inventory.json)"
}
