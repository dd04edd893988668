# Which snapshots stay. Nobody else deletes any, and of other clusters none is touched: not even of an earlier one of this name.

# being_restored: the snapshot that a restore has claimed this host for. One that breaks off needs it again.
being_restored() { sed -n 's/.*"snapshot":"\([^"]*\)".*/\1/p' /var/lib/quorate/restore 2>/dev/null; }

# judge: reads names, the newest first, and prints for each `keep` or `remove`, the name, and why. The newest is always kept. One of a time to
# come stays and takes no other's place: nobody knows when it was taken.
judge() {
    awk -v latest="$(latest)" -v restored="$(being_restored)" -v start="$((${#series} + 2))" -v last="$keep_last" -v hourly="$keep_hourly" -v daily="$keep_daily" -v weekly="$keep_weekly" \
        -v suffix="$on_demand" -v on_demand="$keep_on_demand" '
        # Days since Thursday, 1 January 1970 (H. Hinnant, "chrono-Compatible Low-Level Date Algorithms", days_from_civil).
        function day_number(year, month, day) {
            if (month <= 2) { year--; month += 12 }
            return 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * (month - 3) + 2) / 5) + day - 719469
        }
        # Whether it is the newest one of its time, and that time one of the newest `wanted` that have any.
        function first_of(kind, time, wanted) {
            if (seen[kind] == time) return ""
            seen[kind] = time
            return ++count[kind] <= wanted ? " " kind : ""
        }
        $1 > latest { print "keep " $1 " dated in the future"; next }
        index($1, suffix) { why = ++count["on-demand"] <= on_demand ? " on-demand" : "" }
        !index($1, suffix) {
            time = substr($1, start, 16)
            week = int((day_number(substr(time, 1, 4) + 0, substr(time, 5, 2) + 0, substr(time, 7, 2) + 0) + 3) / 7)
            why = ++number <= last ? " last" : ""
            why = why first_of("hourly", substr(time, 1, 11), hourly) first_of("daily", substr(time, 1, 8), daily) first_of("weekly", "week " week, weekly)
        }
        {
            if ($1 == restored) why = why " being restored"
            print (why == "" ? "remove " $1 " outside the retention policy" : "keep " $1 why)
        }'
}

# broken STORE: names older than a day with one of their two files only, left by a delivery that broke off.
broken() {
    local files
    files=$(files_in "$1") || return
    comm -3 <(names_with .json <<<"$files") <(names_with "$bundle" <<<"$files") | tr -d '\t' |
        awk -v before="$series-$(date -u -d '-1 day' +%Y%m%dT%H%M%SZ)" '$1 < before { print "remove " $1 " incomplete" }'
}

# judged STORE: every decision there.
judged() {
    local whole
    whole=$(whole_in "$1") || return
    [ -z "$whole" ] || sort -r <<<"$whole" | judge
    broken "$1"
}

# prune STORE: the manifest goes first, so that half a deletion leaves no snapshot that looks whole.
prune() {
    local decisions decision name
    decisions=$(judged "$1") || { fail "$1 cannot be listed: $(why)"; return 1; }
    while read -r decision name _; do
        [ "$decision" = remove ] || continue
        drop "$1" "$name.json" "$name$bundle" || fail "$1 failed to delete $name: $(why)"
    done <<<"$decisions"
    for name in $(files_in "$1" | markers | sed -n 's/^expired //p'); do drop "$1" "$name" || true; done
}
