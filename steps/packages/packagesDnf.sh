# Inputs: held protected protected_programs scope skipped
# Requires: packageManager.sh sourceErrors.sh sources.sh

# The dnf half of packages.sh. A source is a repository's ID.

# A repository that dnf skipped by itself would look like one without updates. Only --refresh contacts a repository for its metadata.
dnf_options=(-y '--setopt=*.skip_if_unavailable=False' '--setopt=*.metadata_expire=-1')

# dnf_usable SECONDS COMMAND ARGUMENT...: without the skipped repositories and the protected packages.
dnf_usable() {
    local options=("${dnf_options[@]}") source
    [ "$scope" = all ] || options+=(--security)
    while IFS='|' read -r source _; do options+=("--disablerepo=$source"); done <"$skipped"
    # Otherwise an update that needs one of their packages fails the whole transaction.
    [[ ! -s $skipped && ${#protected_programs[@]} = 0 ]] || options+=(--nobest)
    timeout "$1" dnf "$2" "${options[@]}" ${protected:+"--exclude=${protected//$'\n'/,}"} "${@:3}"
}

dnf_sources() { LC_ALL=C timeout 60 dnf repolist -q --enabled | awk 'is_listed { print $1 } /^repo id/ { is_listed = 1 }'; }

# dnf_describe SOURCE: sets $label, $defined_in and $key.
dnf_describe() {
    local section url
    defined_in=$(grep -lsxF "[$1]" /etc/yum.repos.d/*.repo /etc/dnf/dnf.conf | head -n 1) || true
    section=$(awk -v id="[$1]" '/^\[/ { is_inside = $1 == id } is_inside' "${defined_in:-/dev/null}" | without_credentials)
    url=$(sed -nE 's/^(baseurl|mirrorlist|metalink) *= *([^ ]+).*/\2/p' <<<"$section" | tail -n 1)
    label=$1${url:+ at $url}
    key=$(sed -n 's/^gpgkey *= *//p' <<<"$section")
}

dnf_refresh() { timeout 300 dnf makecache "${dnf_options[@]}" --refresh; }
dnf_refresh_source() { LC_ALL=C timeout "$SOURCE_SECONDS" dnf makecache "${dnf_options[@]}" --refresh --repo="$1"; }

# Both have the advisories of the RHEL family.
dnf_security_role() { grep -oE 'baseos|appstream' <<<"${1,,}" || true; }

dnf_lacks_system() {
    [ -z "$(scope=all dnf_usable 120 repoquery -q --available --setopt=disable_excludes=all --disableplugin=versionlock glibc 2>/dev/null)" ]
}

# check_update ARGUMENT...: dnf exits with 100 when there are updates, and wraps the line after a long name or version.
check_update() {
    { dnf_usable 300 check-update -q "$@" 2> >(without_credentials >&2) || [ $? = 100 ]; } | awk '
        /^Obsoleting/ { is_over = 1 }
        !is_over && $1 ~ /\.(noarch|x86_64|aarch64|i686)$/ { name = $1; sub(/\.[^.]*$/, "", name); fields = 0 }
        name != "" && (fields += NF) >= 3 { print name, $NF; name = "" }'
}

# quorate holds a package by excluding it in dnf.conf.
dnf_updates() {
    { check_update && { [ ${#held[@]} = 0 ] || check_update --setopt=disable_excludes=main "${held[@]}"; }; } | awk '!seen[$1]++'
}

# Advisories for other packages may come from EPEL alone.
dnf_warn_of_scope() {
    scope=all dnf_usable 120 updateinfo -q list --all | grep -E ' (kernel|glibc|openssl|systemd)-' >/dev/null ||
        echo "warning its repositories have no advisories (updateinfo) for the operating system, so its security updates are never found; use --packages all"
}

# dnf_download NAME...: also verifies their signatures.
dnf_download() { LC_ALL=C dnf_usable 2700 upgrade --downloadonly --setopt=disable_excludes=main "$@"; }

# dnf_upgrade OPTION...: the first transaction would delete the downloads for the second.
dnf_upgrade() {
    dnf_usable 2700 upgrade -q "$@" ${held[0]:+--setopt=keepcache=True} &&
        { [ ${#held[@]} = 0 ] || dnf_usable 600 upgrade -q "$@" --setopt=disable_excludes=main "${held[@]}"; }
}

dnf_download_all() { dnf_upgrade --downloadonly; }

dnf_install() {
    ensure_downloaded
    quietly dnf_upgrade
    ensure_sshd >&2
}
