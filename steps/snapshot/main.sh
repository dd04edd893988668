# What this program can be asked for. `look` is the timer's, the others are for `quorate snapshot`.
declare -A newest=()
# The restore before which a member had the database that is taken; empty for today's.
former=
# Of an on-demand snapshot: the end of its name, and its label.
suffix=
label=

# moment SECONDS: a Unix time as names have it.
moment() { date -u -d "@$1" +%Y%m%dT%H%M%SZ; }

# latest: the greatest name that there can be by now. What is greater was named by a clock that was wrong.
latest() { printf '%s-%s\n' "$series" "$(moment $((EPOCHSECONDS + 300)))"; }

# is_for_former_key STORE NAME: its manifest names recipients, and none of them is configured.
is_for_former_key() {
    local manifest
    manifest=$(content "$1" "$2.json") && [[ $manifest == *'"recipients"'* ]] && ! grep -qF "${recipients[@]/#/--regexp=}" <<<"$manifest"
}

# is_due STORE: nobody has brought a scheduled one since the last full interval began. The first control plane begins with it, each other one some
# minutes after the one before, if there is still none and no other is uploading one.
is_due() {
    local files whole scheduled begun now=$EPOCHSECONDS
    begun=$((now / interval * interval))
    files=$(files_in "$1") || { fail "$1 cannot be listed: $(why)"; return 1; }
    whole=$(whole_among "$files")
    newest[$1]=$(awk -v latest="$(latest)" '$1 <= latest { name = $1 } END { print name }' <<<"$whole")
    # The former key may have been replaced because it is lost.
    if [ -n "${newest[$1]}" ] && is_for_former_key "$1" "${newest[$1]}"; then
        newest[$1]=''
        whole=''
    fi
    scheduled=$(awk -v latest="$(latest)" -v on_demand="$on_demand" '$1 <= latest && !index($1, on_demand) { name = $1 } END { print name }' <<<"$whole")
    [[ $scheduled < $series-$(moment $begun) ]] && [ $((now - begun)) -ge $((place * stagger)) ] &&
        [ -z "$(markers <<<"$files" | grep '^live ' | grep -v "Z-$host\.uploading\$")" ]
}

# distribute STORES: takes one snapshot for all of them.
distribute() {
    local store
    take || return
    for store in "$@"; do
        deliver "$store" || continue
        newest[$store]=$name
        prune "$store"
    done
}

look() {
    local store due=() end=$((SECONDS + patience))
    # Waits for a restore or verification: a check that failed or was skipped would be reported until the next one.
    while [ -e /var/lib/quorate/restore ] && [ $SECONDS -lt $end ]; do sleep 1; done
    turn "$patience" || return 0
    # Left by an interrupted command; see upload.sh.
    [ ! -d "$home/uploads" ] || find "$home/uploads" -type f -mmin +1440 -delete
    for store in "${places[@]}"; do if is_due "$store"; then due+=("$store"); fi; done
    [ ${#due[@]} = 0 ] || with_marker distribute "${due[@]}"
    conclude
}

# create [LABEL]: an on-demand snapshot.
create() {
    suffix=$on_demand label=${1:-}
    turn 3600 || { echo "timed out after 1h waiting for another snapshot operation; see: systemctl status quorate-snapshot" >&2; return 1; }
    distribute "${places[@]}"
    conclude && printf '%s\n' "$name"
}

# create_former RUN: makes a snapshot of what this host's member had before that restore, in the first store that takes it, and prints its name.
create_former() {
    local store
    turn 3600 || { fail "timed out after 1h waiting for another snapshot operation; see: systemctl status quorate-snapshot"; return 1; }
    former=$1
    take || return
    for store in "${places[@]}"; do
        deliver "$store" || continue
        rm -f "$aside/failures"
        printf '%s\n' "$name"
        return
    done
    return 1
}

# list [CLUSTER]: for each store its name, its files with their sizes, and all manifests there of clusters with this name, or with that one.
list() {
    local store of=${1:-$cluster}
    for store in "${places[@]}"; do
        printf 'store %s\n' "$store"
        files_in "$store" | sed 's/^/file /' || { fail "$store cannot be listed: $(why)"; continue; }
        # What broke off may be half a line.
        manifests_in "$store" "$of" || { echo; fail "$store did not return its manifests: $(why)"; }
    done
}

# checksum STORE FILE
checksum() { content "$1" "$2" | digest; }

# retire: forgets all but the snapshots; nobody looks for new ones any more.
retire() { rm -rf "$metrics/quorate-snapshot.prom" "$home" "$staging"; }

main() {
    local status=0
    case ${1:-} in
        look | create | create_former | list | judged | prune | checksum | slice | header | inspected | prepare | newer | lay | unlay | progress | retire) "$@" || status=1 ;;
        *) fail "snapshot: unknown command ${1:-}" ;;
    esac
    [ ! -s "$aside/failures" ] || { cat "$aside/failures" >&2; status=1; }
    exit $status
}
main "$@"
