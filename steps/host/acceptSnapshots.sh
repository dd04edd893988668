# Whether a control plane has the binaries that snapshots need, or can install them. Part of accept.sh.

# query_packages SECONDS COMMAND...: through the site's proxy.
query_packages() { env "${proxy[@]}" timeout "$@" </dev/null 2>/dev/null; }

# apt_candidate PACKAGE OPTIONS...
apt_candidate() { query_packages 60 apt-cache "${@:2}" policy "$1" | sed -n 's/^ *Candidate: \([0-9]*:\)\?\([0-9]\)/\2/p'; }

# candidate PACKAGE DIRECTORY: prints the version that would be installed, or nothing; fails if the package manager does. Package lists
# are downloaded into the directory, which leaves the host unchanged: a new cloud image has none.
candidate() {
    local version options=(-o "Dir::State::Lists=$2" -o "Dir::Cache=$2")
    if ! command -v apt-get >/dev/null; then
        query_packages 120 dnf -q -y --setopt='*.skip_if_unavailable=True' --setopt="cachedir=$2" --setopt="logdir=$2" \
            repoquery --latest-limit 1 --queryformat '%{version}\n' "$1" | sed '/^$/d' | sort -V | tail -n 1
        return
    fi
    version=$(apt_candidate "$1" -o "Dir::Cache=$2") || return
    [ -z "$version" ] || { echo "$version"; return; }
    if [ ! -d "$2/partial" ]; then
        mkdir "$2/partial"
        query_packages 120 apt-get -q "${options[@]}" update >/dev/null || true
    fi
    apt_candidate "$1" "${options[@]}"
}

check_snapshot_packages() {
    local package version lists fix="enable a repository that has it"
    [ ${#snapshot_packages[@]} -gt 0 ] || return 0
    command -v apt-get >/dev/null || fix="on the RHEL family, enable EPEL with dnf install epel-release, or see docs.fedoraproject.org/en-US/epel"
    lists=$(mktemp -d)
    for package in "${snapshot_packages[@]}"; do
        version=
        if command -v "$package" >/dev/null; then
            [ "$package" != rclone ] || version=$(timeout 20 rclone version 2>/dev/null | sed -n '1s/^rclone v\?//p') || true
        elif ! version=$(candidate "$package" "$lists"); then
            caution "cannot check whether $package, which snapshots need, can be installed: the package manager failed"
        elif [ -z "$version" ]; then
            object "snapshots need $package, which is not installed and is in no reachable repository; $fix, or install $package yourself"
        fi
        [ "$package" != rclone ] || [ -z "$version" ] || at_least "$version" "$oldest_rclone" ||
            object "rclone $version does not verify the host key of an SFTP store; install rclone $oldest_rclone or newer from rclone.org/downloads"
    done
    rm -rf "$lists"
}
