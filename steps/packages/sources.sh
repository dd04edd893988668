# Inputs: manager work
# Requires: sourceErrors.sh

# Refreshes the package sources and downloads the updates. A source that fails is skipped with a warning, unless the job needs it.
# Needs sourceErrors.sh, and the functions of packagesApt.sh or packagesDnf.sh that start with $manager.
#
# The output of a failed command does not say reliably which source has failed: it names mirrors and the targets of redirects, or
# stops at the first. So each source is then tried alone, which is also the retry for a short outage.

SOURCE_SECONDS=150
# One line of "SOURCE|MESSAGE" for each skipped source.
skipped=$work/skipped
# A copy of it from the last download. While it exists, an installation needs no network.
downloaded=/run/quorate-upgrade.downloaded
# A copy of it from the last warning. These sources are not tried again until the next plan: each timeout can take minutes.
reported=/run/quorate-upgrade.reported

# attempt COMMAND...: keeps its output in $work/output. Exits if the package manager's lock has timed out, which is no source's fault.
attempt() {
    local status=0
    "$@" >"$work/output" 2>&1 </dev/null || status=$?
    [ $status != 75 ] || { tail -n 1 "$work/output" >&2; exit 75; }
    [ $status != 124 ] || echo "E: timed out" >"$work/output"
    return $status
}

# quietly COMMAND...: prints only its errors.
quietly() {
    local status=0
    "$@" >/dev/null 2>"$work/errors" || status=$?
    without_credentials <"$work/errors" >&2
    return $status
}

# skip_source SOURCE ACTION: after a failed attempt.
skip_source() {
    local reason label defined_in key
    reason=$(source_reason <"$work/output")
    "${manager}_describe" "$1"
    echo "$1|cannot $2 the repository $label: $reason; $(source_fix "$reason" "$key"), or disable it${defined_in:+ in $defined_in}" >>"$skipped"
}

# refuse_sources WHY [SOURCE]: exits with 69. Standard error has a line for that source, or for each skipped one.
refuse_sources() {
    awk -F'|' -v why="$1" -v source="${2-}" 'source == "" || $1 == source { print why ": " substr($0, length($1) + 2) }' "$skipped" >&2
    exit 69
}

# Without one of these sources, "no updates" would only mean that they could not be checked.
require_sources() {
    local source usable role roles
    [ -s "$skipped" ] || return 0
    usable=$("${manager}_sources" | { grep -vxFf <(cut -d'|' -f1 "$skipped") || true; })
    [ -n "$usable" ] || refuse_sources "no repository can be used"
    roles=$(while read -r source; do "${manager}_security_role" "$source"; done <<<"$usable")
    while IFS='|' read -r source _; do
        role=$("${manager}_security_role" "$source")
        [ -z "$role" ] || grep -qxF "$role" <<<"$roles" || refuse_sources "security updates are unavailable" "$source"
    done <"$skipped"
    ! "${manager}_lacks_system" || refuse_sources "the operating system's updates are unavailable"
}

refresh_sources() {
    local source sources
    [ -s "$reported" ] || ! attempt "${manager}_refresh" || return 0
    sources=$("${manager}_sources")
    [ -n "$sources" ] || { quietly "${manager}_refresh"; return; }
    while read -r source; do
        awk -F'|' -v source="$source" '$1 == source { print; found = 1 } END { exit !found }' "$reported" >>"$skipped" ||
            attempt "${manager}_refresh_source" "$source" || skip_source "$source" refresh
    done <<<"$sources"
    require_sources
}

# find_updates: sets $names. $work/updates has a line of "NAME SOURCE" for each.
find_updates() {
    "${manager}_updates" >"$work/updates"
    mapfile -t names < <(cut -d' ' -f1 "$work/updates")
}

# skip_failed_downloads: fails if no source's download does. A source that the job needs may fail only because one of its updates
# depends on another source's, so it is blamed last.
skip_failed_downloads() {
    local source own before needed=
    before=$(<"$skipped")
    while read -r source; do
        mapfile -t own < <(awk -v source="$source" 'substr($0, length($1) + 2) == source { print $1 }' "$work/updates")
        ! attempt "${manager}_download" "${own[@]}" || continue
        skip_source "$source" "download ${own[0]}${own[1]:+ and others} from"
        ! (require_sources 2>/dev/null </dev/null) || continue
        needed+=$(tail -n 1 "$skipped")$'\n'
        sed -i '$d' "$skipped"
    done < <(cut -s -d' ' -f2- "$work/updates" | sort -u)
    [ "$(<"$skipped")" = "$before" ] || return 0
    printf '%s' "$needed" >>"$skipped"
    [ -n "$needed" ]
}

# Sets $names to the updates that are now in the package manager's cache.
download_updates() {
    find_updates
    until [ ${#names[@]} = 0 ] || attempt "${manager}_download_all" "${names[@]}"; do
        skip_failed_downloads || { quietly "${manager}_download_all" "${names[@]}"; return; }
        require_sources
        find_updates
    done
}

warn_of_sources() {
    awk -F'|' 'FILENAME == ARGV[1] { known[$1]; next } !($1 in known) { print "warning some updates are skipped: " substr($0, length($1) + 2) }' \
        "$reported" "$skipped"
    cat "$skipped" >"$reported"
}

# Does not refresh what has been downloaded for this installation: the host is out of service by now.
ensure_downloaded() {
    if [ -e $downloaded ]; then cp $downloaded "$skipped"; else refresh_sources; fi
    download_updates
    warn_of_sources
}
