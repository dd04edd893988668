# Inputs: cache names repository
# Requires: packageManager.sh

# The apt half of kubernetes.sh. Each function has a counterpart in kubernetesDnf.sh.

# deb_installed NAME: prints its version, `unfinished`, or nothing.
deb_installed() {
    { timeout 60 dpkg-query --show --showformat="\${db:Status-Status} \${Version}\n" "$1" 2>/dev/null || [ $? = 1 ]; } |
        awk '$1 ~ /^(installed|triggers-)/ { print $2 } $1 ~ /^(half-|unpacked)/ { print "unfinished" }'
}

deb_name() { dpkg-deb --field "$1" Package; }
deb_version() { dpkg-deb --field "$1" Version; }
deb_unpack() { dpkg-deb --extract "$1" .; }
deb_verify() { timeout 120 dpkg --verify "$1"; }
deb_is_unverified() { grep -qiE '^[^#]*(trusted|allow-insecure)(=|: *)(yes|true)' "$repository"/sources/*; }

# deb_offers: prints "NAME VERSION" for the packages in $repository. The host's own lists and update hooks are left alone.
deb_offers() {
    mkdir -p "$repository/lists/partial"
    cat >"$repository/apt.conf" <<END
#clear APT::Update;
#clear APT::Default-Release;
APT::Update::Error-Mode "any";
Dir::Etc::SourceList "/dev/null";
Dir::Etc::SourceParts "$repository/sources";
Dir::State::Lists "$repository/lists";
Dir::Cache "$repository";
END
    timeout 300 apt-get -c "$repository/apt.conf" -qq update >&2 &&
        timeout 60 apt-cache -c "$repository/apt.conf" madison "${names[@]}" | awk '$NF == "Packages" { print $1, $3 }'
}

# deb_fetch NAME VERSION: downloads it into the current directory, with the dependencies that the host lacks.
deb_fetch() {
    local plan wanted
    plan=$(timeout 120 apt-get -c "$repository/apt.conf" -q --simulate --no-remove --no-install-recommends --ignore-hold install "$1=$2") ||
        { grep -E '^ .*(Depends|Breaks|Conflicts):' <<<"$plan" >&2; return 1; }
    mapfile -t wanted < <(sed -nE "/^Inst $1 /d; s/^Inst ([^ ]+) [^(]*\(([^ ]+) .*/\1=\2/p" <<<"$plan")
    # apt downloads as this user.
    chown _apt . 2>/dev/null || true
    timeout 900 apt-get -c "$repository/apt.conf" -qq download "$1=$2" "${wanted[@]}" >&2 && chown -R root .
}

# deb_install FILE...: dpkg drops the hold of a package that it installs, so the holds are recorded first.
deb_install() {
    timeout 60 apt-mark showhold >>"$cache/holds"
    sync -f "$cache/holds"
    with_package_lock timeout 900 dpkg --force-confdef --force-confold --install "$@" >/dev/null
}

deb_restore_holds() {
    local holds
    [ -e "$cache/holds" ] || return 0
    # Only the dropped ones: apt-mark fails for a held package that is neither installed nor available.
    mapfile -t holds < <(sort -u "$cache/holds" | grep -vxFf <(timeout 60 apt-mark showhold))
    [ ${#holds[@]} = 0 ] || with_package_lock timeout 60 apt-mark hold "${holds[@]}" >/dev/null
    rm "$cache/holds"
}
