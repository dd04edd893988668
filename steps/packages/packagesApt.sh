# Inputs: held names protected scope skipped work
# Requires: packageManager.sh protect.sh sources.sh

# The apt half of packages.sh. A source is a URL with one suite.

# With a pseudo-terminal, the errors of dpkg would go to standard output.
apt_options=(-q -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold)
# Otherwise apt exits with 0 for an unreachable source, which then looks like one without updates.
refresh_options=(-q -o APT::Update::Error-Mode=any -o Acquire::Retries=1)
pins=(-o "Dir::Etc::Preferences=$work/pins")

# apt_indexes: prints "SOURCE|FILE:ENTRY|DESCRIPTION" for each package index. apt-cache knows an index by its description.
apt_indexes() {
    timeout 60 apt-get indextargets --no-release-info --format "\$(SITE) \$(RELEASE)|\$(SOURCESENTRY)|\$(DESCRIPTION)" 'Created-By: Packages' |
        sed 's/ |/|/'
}

apt_sources() { apt_indexes | cut -d'|' -f1 | awk '!seen[$0]++'; }

# apt_entries SOURCE: writes its lines and stanzas to $work/parts, without their other suites, and prints the files that have them.
apt_entries() {
    local source entry file count=0
    rm -rf "$work/parts"
    mkdir "$work/parts"
    while IFS='|' read -r source entry; do
        [ "$source" = "$1" ] || continue
        file=${entry%:*}
        echo "$file"
        count=$((count + 1))
        if [[ $file != *.sources ]]; then
            sed -n "${entry##*:}p" "$file" >"$work/parts/$count.list"
            continue
        fi
        # Of two fields with one name, apt uses the last.
        tr -d '\r' <"$file" | grep -v '^#' | awk -v RS= -v stanza="${entry##*:}" 'NR == stanza' >"$work/parts/$count.sources"
        [[ $1 != *" "* ]] || echo "Suites: ${1##* }" >>"$work/parts/$count.sources"
    done < <(apt_indexes | cut -d'|' -f1,2 | sort -u)
}

# apt_describe SOURCE: sets $label, $defined_in and $key.
apt_describe() {
    label=$1
    defined_in=$(apt_entries "$1" | sort -u | paste -sd ' ')
    key=$(cat "$work"/parts/* | sed -nE 's/.*signed-by[=:] *(\/[^] ]*).*/\1/Ip' | tail -n 1)
}

apt_refresh() { with_package_lock timeout 300 apt-get "${refresh_options[@]}" update; }

# apt_refresh_source SOURCE: without the host's update hooks, and without deleting the other sources' lists.
apt_refresh_source() {
    apt_entries "$1" >/dev/null
    cat >"$work/apt.conf" <<END
#clear APT::Update;
Dir::Etc::SourceList "/dev/null";
Dir::Etc::SourceParts "$work/parts";
APT::Get::List-Cleanup "false";
pkgCacheFile::Generate "false";
END
    with_package_lock timeout "$SOURCE_SECONDS" apt-get -c "$work/apt.conf" "${refresh_options[@]}" update
}

apt_security_role() { [[ ${1##* } != *-security && ${1##* } != *-security/* ]] || echo "${1##* }"; }

# The lists from before the failure still say whether a source has the operating system. Security updates need only their own suite.
apt_lacks_system() {
    [ "$scope" = all ] || return 1
    local offers
    offers=$(timeout 120 apt-cache madison base-files | sed -n 's/.* | \(.* Packages\)$/\1/p')
    [ -n "$offers" ] && ! grep -qxFf <(usable_indexes | cut -d'|' -f3) <<<"$offers"
}

usable_indexes() { apt_indexes | awk -F'|' 'FILENAME != "-" { skipped[$1]; next } !($1 in skipped)' "$skipped" -; }

# candidates: for each package on standard input, prints "NAME IS_SECURITY SOURCE". IS_SECURITY is 1 if a security suite has a newer
# version. SOURCE is the first usable one with the version that apt would install; nothing if there is none.
candidates() {
    xargs -r timeout 120 apt-cache "${pins[@]}" policy | awk '
        function finish() { if (name != "") print name, is_security, source }
        FILENAME != "-" { split($0, field, "|"); source_of[field[3]] = field[1]; next }
        /^[^ ]/ { finish(); name = substr($1, 1, length($1) - 1); is_newer = 1; is_security = 0; source = "" }
        $1 == "Candidate:" { candidate = $2 }
        $1 == "***" { is_newer = 0; version = $2 }
        /^     [^ ]+ -?[0-9]+( \(.*\))?$/ && $2 !~ /^\// { version = $1 }
        is_newer && $3 ~ /-security(\/|$)/ { is_security = 1 }
        { description = $0; sub(/^ *-?[0-9]+ /, "", description) }
        version == candidate && source == "" && description in source_of { source = source_of[description] }
        END { finish() }' <(usable_indexes) -
}

simulate_upgrade() { timeout 120 apt-get --simulate --with-new-pkgs --ignore-hold "${pins[@]}" upgrade | awk '$1 == "Inst"'; }

# apt keeps the old lists of a source that it cannot refresh. Packages that only such a source has stay as they are, and so do
# those that need them.
apt_updates() {
    local kept unavailable
    kept=$(timeout 60 apt-mark showhold | awk -v own=" ${held[*]} " '!index(own, " " $1 " ")')$'\n'$protected
    while :; do
        write_pins "$work/pins" "$kept"
        simulate_upgrade >"$work/simulated"
        [ -s "$skipped" ] || break
        unavailable=$(awk '{ print $2 }' "$work/simulated" | candidates | awk 'NF == 2 { print $1 }' | { grep -vxF "$kept" || true; })
        [ -n "$unavailable" ] || break
        kept+=$'\n'$unavailable
    done
    awk '$3 ~ /^\[/ { print $2 }' "$work/simulated" | candidates | awk -v scope="$scope" 'scope == "all" || $2' | cut -d' ' -f1,3-
}

apt_warn_of_scope() {
    timeout 120 apt-cache policy | awk '$3 ~ /-security(\/|$)/ { found = 1 } END { exit !found }' ||
        echo "warning no repository has a security suite, so no security update is ever found; add one, or use --packages all"
}

# apt_download NAME...: quorate's own packages are still held.
apt_download() {
    with_package_lock timeout 3000 apt-get "${apt_options[@]}" "${pins[@]}" -y --only-upgrade --no-remove --download-only \
        --allow-change-held-packages install "$@"
}

apt_download_all() { apt_download "$@"; }

is_interrupted() { [ -n "$(timeout 60 dpkg --audit)" ]; }

# mark hold|unhold
mark() { [ ${#held[@]} = 0 ] || with_package_lock timeout 60 apt-mark "$1" "${held[@]}" >/dev/null; }

apt_install() {
    local automatic status=0
    trap 'finish; mark hold' EXIT
    mark unhold
    ! is_interrupted || with_package_lock timeout 1800 dpkg --force-confdef --force-confold --configure --pending >/dev/null
    ensure_downloaded
    [ ${#names[@]} != 0 ] || return 0
    # apt-get marks what it is asked for as manually installed, which autoremove would then keep forever.
    automatic=$(timeout 60 apt-mark showauto "${names[@]}")
    quietly with_package_lock timeout 3000 apt-get "${apt_options[@]}" "${pins[@]}" -y --only-upgrade --no-remove install "${names[@]}" || status=$?
    xargs -r timeout 60 apt-mark auto <<<"$automatic" >/dev/null
    return $status
}
