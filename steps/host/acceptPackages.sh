# Inputs: balances oldest_haproxy oldest_rclone packages proxy
# Requires: accept.sh missingPackages.sh

# Whether the host has the packages that it needs, or can install them. Part of accept.sh; needs missingPackages.sh.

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
            repoquery --setopt=disable_excludes=main --latest-limit 1 --queryformat '%{version}\n' --whatprovides "$1" | sed '/^$/d' | sort -V | tail -n 1
        return
    fi
    version=$(apt_candidate "$1" -o "Dir::Cache=$2") || return
    # The lists may be older than a repository that was added for HAProxy.
    if [ -n "$version" ] && { [ "$1" != haproxy ] || at_least "$version" "$oldest_haproxy"; }; then
        echo "$version"
        return
    fi
    if [ ! -d "$2/partial" ]; then
        mkdir "$2/partial"
        query_packages 120 apt-get -q "${options[@]}" update >/dev/null || true
    fi
    apt_candidate "$1" "${options[@]}"
}

# check_version PACKAGE VERSION
check_version() {
    [ "$1" != rclone ] || at_least "$2" "$oldest_rclone" ||
        object "rclone $2 does not verify the host key of an SFTP store; install rclone $oldest_rclone or newer from rclone.org/downloads"
    [ "$1" != haproxy ] || at_least "$2" "$oldest_haproxy" ||
        object "its repositories have HAProxy $2, but $oldest_haproxy or newer is needed; add a repository that has it"
}

check_packages() {
    local package version fix lists=/var/lib/quorate-package-lists
    if [[ " ${packages[*]} " == *" rclone "* ]] && command -v rclone >/dev/null; then
        version=$(timeout 20 rclone version 2>/dev/null | sed -n '1s/^rclone v\?//p') || true
        [ -z "$version" ] || check_version rclone "$version"
    fi
    # No package would replace it.
    if [ "$balances" = true ] && command -v haproxy >/dev/null && { ! is_installed haproxy || [[ $(command -v haproxy) == /usr/local/* ]]; }; then
        at_least "$(haproxy_version)" "$oldest_haproxy" ||
            object "$(command -v haproxy) is HAProxy $(haproxy_version), but $oldest_haproxy or newer is needed; remove it"
    fi
    command -v apt-get >/dev/null || command -v dnf >/dev/null || return 0
    # A fixed name, so that a rerun removes what a killed one has left.
    rm -rf "$lists"
    mkdir "$lists"
    for package in $(missing_packages); do
        fix="enable a repository that has it"
        command -v apt-get >/dev/null || case $package in age | rclone | pound)
            fix="on the RHEL family, enable EPEL with dnf install epel-release, or see docs.fedoraproject.org/en-US/epel" ;;
        esac
        if ! version=$(candidate "$package" "$lists"); then
            caution "cannot check whether $package can be installed: the package manager failed"
        elif [ -z "$version" ]; then
            object "the package $package is not installed and is in no reachable repository; $fix, or install $package yourself, or correct its name if it is from packages (virtual packages are not supported)"
        else
            check_version "$package" "$version"
        fi
    done
    rm -rf "$lists"
}
