# Inputs: cache downloaded names repository
# Requires: packageManager.sh

# The dnf half of kubernetes.sh. Each function has a counterpart in kubernetesApt.sh.

# An interrupted transaction leaves two versions in the database, or new files under the old version.
rpm_installed() {
    [ ! -e "$cache/installing/$1.rpm" ] || { echo unfinished; return; }
    { timeout 60 rpm --query --queryformat '%{EVR}\n' "$1" || [ $? = 1 ]; } |
        awk 'NF == 1 { found = found == "" ? $1 : "unfinished" } END { print found }'
}

rpm_name() { timeout 60 rpm --query --nosignature --queryformat '%{NAME}' --package "$1"; }
rpm_version() { timeout 60 rpm --query --nosignature --queryformat '%{EVR}' --package "$1"; }
rpm_unpack() { cpio --quiet --extract --make-directories "./usr/bin/$2" < <(rpm2cpio "$1"); }
rpm_verify() { timeout 120 rpm --verify --nodeps --noscripts "$1"; }
rpm_is_unverified() { grep -qiE '^gpgcheck *= *(0|no|false|off)' "$repository"/sources/*; }

# dnf_in_repository ARGUMENT...: without exclusions and version locks. rpm_fetch checks the packages' signatures, because dnf would
# import keys into the host's database.
dnf_in_repository() {
    local id
    id=$(sed -n 's/^\[\(.*\)\].*/\1/p' "$repository"/sources/*)
    # Its logs and its cache can hold the repository's credentials.
    chmod 0700 "$repository"
    timeout 900 dnf -q -y --setopt={reposdir="$repository/sources",cachedir="$repository/cache",logdir="$repository"} --repo="$id" \
        --setopt={disable_excludes="main,$id",install_weak_deps=False,"$id".skip_if_unavailable=False,"$id".gpgcheck=False} \
        --disableplugin=versionlock "$@"
}

rpm_offers() { dnf_in_repository repoquery --arch="$(uname -m),noarch" --queryformat '%{name} %{evr}\n' "${names[@]}"; }

rpm_fetch() {
    local action=install checked
    [ "$(rpm_installed "$1")" != "$2" ] || action=reinstall
    dnf_in_repository --setopt=destdir="$PWD" "$action" --downloadonly "$1-$2" >/dev/null || return
    rpm_is_unverified || checked=$(timeout 120 rpmkeys --define '_pkgverify_level all' --verbose --checksig ./*.rpm 2>&1) && return
    # These lines have the key's ID.
    grep -vE ': OK$|:$' <<<"$checked" | sort -u >&2
    echo "it is not signed with a valid key that rpm has imported" >&2
    return 1
}

# Without a terminal, rpm does not wait for its lock. Its message is reworded for with_package_lock.
rpm_upgrade() {
    timeout 900 rpm --upgrade --oldpackage --replacepkgs --replacefiles "$@" >"$cache/rpm.log" 2>&1 ||
        { sed "s/can't create transaction lock/Could not get lock/" "$cache/rpm.log" >&2; return 1; }
}

# rpm ignores dnf's exclusions and version locks, so they are never lifted.
rpm_install() {
    mkdir -p "$cache/installing"
    (cd "$cache/installing" && touch "${@##*/}" && sync .)
    with_package_lock rpm_upgrade "$@"
    (cd "$cache/installing" && rm "${@##*/}")
}

# Moves each version lock to the installed version.
rpm_restore_holds() {
    local locks=/etc/dnf/plugins/versionlock.list file name now
    [ -s $locks ] || return 0
    for file in "$downloaded"/new/*; do
        name=$(basename "$file" .rpm)
        now=$(rpm_installed "$name")
        [[ $now != [0-9]* ]] || sed -i --follow-symlinks -E "s/^((0:)?$name-(0:)?)[0-9].*/\1$now.*/" $locks
    done
}
