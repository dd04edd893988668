# Inputs: cache source_file source_minor unpacked verb version
# Includes: ../release/exclusive.sh packageManager.sh keepStopped.sh sourceErrors.sh kubernetesSource.sh
# Includes: kubernetesApt.sh kubernetesDnf.sh

# Moves kubeadm, kubelet and kubectl to $version, such as 1.36.3. Needs packageManager.sh, keepStopped.sh, sourceErrors.sh and the
# other kubernetes*.sh.
# $downloaded appears only when it is complete: new/ and old/ hold NAME.deb or NAME.rpm, and `minor` is what the host's source named.
set -euo pipefail
shopt -s nullglob
umask 022
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l
work=$cache/work
downloaded=$cache/downloaded/v$version
minor=${version%.*}
if command -v apt-get >/dev/null; then
    format=deb source_files=(/etc/apt/sources.list /etc/apt/sources.list.d/*.{list,sources})
else
    format=rpm source_files=(/etc/yum.repos.d/*.repo)
fi

# decline REASON ADVICE: reports a refusal, and exits.
decline() {
    printf 'refused %s\nadvice %s\n' "$1" "$2"
    exit 0
}

# The package manager's last errors on one line, without the credentials in URLs.
last_errors() { tail -n 6 "$work/errors" | without_credentials | paste -sd ' ' | tr -s ' '; }

# Both describe the entry in $repository.
repository_url() { sed -nE "/^[#;]|^gpgkey/d; s,^(.*[ =])?([a-z+]+:/[^ ]*v1[.][0-9]+/${format}[^ ]*).*,\\2,p" "$repository"/sources/* | without_credentials | tail -n 1; }
repository_key() { sed -nE 's/^([^#]*signed-by[=:]|gpgkey *=) *([a-z/][^] ]*).*/\2/Ip' "$repository"/sources/* | without_credentials | tail -n 1; }

require_packaged() {
    local name file pattern='path=([^ ]*/kubelet) ' advice="install the packages from pkgs.k8s.io or a mirror, and remove other copies"
    for name in kubeadm kubelet; do
        [ -n "$("${format}_installed" $name 2>/dev/null)" ] || decline "$name is not installed from an apt or dnf package" "$advice"
    done
    [[ $(timeout 10 systemctl show --property=ExecStart kubelet) =~ $pattern ]] || true
    for file in "$(type -P kubeadm)" "${BASH_REMATCH[1]-}"; do
        [[ -z $file || $file -ef /usr/bin/${file##*/} ]] || decline "$file is used instead of the package's /usr/bin/${file##*/}" "$advice"
    done
}

require_source() {
    find_source "$1" || decline "no package source has a URL with v1.MINOR/$format" "add the repository of pkgs.k8s.io, or a mirror with its layout"
}

# use_repository MINOR: sets $repository to a directory with a temporary source for it, and the list `offers`.
use_repository() {
    local key
    repository=$work/$1
    require_source "$1"
    [ ! -e "$repository" ] || return 0
    mkdir -p "$repository/sources"
    (umask 077 && derived_source "$1" >"$repository/sources/kubernetes.${source_file##*.}")
    "${format}_offers" >"$repository/offers" 2>"$work/errors" && return
    key=$(repository_key)
    decline "cannot read or verify the repository for v$1, $(repository_url), derived from $source_file: $(last_errors)" \
        "make sure that the repository is reachable and signed, and that the host has its current signing key${key:+ ($key)}"
}

offered() { awk -v name="$1" '$1 == name { print $2 }' "$repository/offers" | sort -V; }

# fetch new|old NAME VERSION
fetch() {
    local file key
    key=$(repository_key)
    mkdir -p "$work/fetched" "$work/packages/$1"
    (cd "$work/fetched" && "${format}_fetch" "$2" "$3") 2>"$work/errors" ||
        decline "cannot download or verify $2 $3 from $(repository_url): $(last_errors)" \
            "fix the repository or its signing key${key:+ ($key)}, or install the missing dependency"
    for file in "$work"/fetched/*."$format"; do mv "$file" "$work/packages/$1/$("${format}_name" "$file").$format"; done
    [ -e "$work/packages/$1/$2.$format" ] || { echo "the package manager has not downloaded $2 $3" >&2; exit 1; }
}

# resolve_package NAME: finds its newest revision of $version, and its installed revision for a rollback.
resolve_package() {
    local now target
    now=$("${format}_installed" "$1")
    [ "$now" != unfinished ] || decline "the installation of $1 is unfinished" "reinstall the package"
    use_repository "$minor"
    target=$(offered "$1" | awk -v prefix="$version-" 'index($0, prefix) == 1' | tail -n 1)
    [ -n "$target" ] || decline "the repository for v$minor has no $1 $version; it has: $(offered "$1" | sed 's/-.*//' | uniq | xargs | grep . || echo none)" \
        "choose one of these versions, or update the mirror"
    [[ $verb == resolve && $1 == kubectl ]] || fetch new "$1" "$target"
    use_repository "$(cut -d. -f1,2 <<<"$now")"
    offered "$1" | grep -xF "$now" >/dev/null ||
        decline "the repository no longer has the installed $1 $now, which a rollback needs" "add it to the mirror, or install a revision that the repository has"
    [ "$verb" = resolve ] || fetch old "$1" "$now"
    echo "package $1 $now $target"
}

# edited_units: prints "FILE OVERRIDE" for each of the packages' unit files that was edited and is in effect. They are no configuration
# files to the package manager, so it replaces them.
edited_units() {
    local name file override
    for name in kubeadm kubelet; do
        [ "$("${format}_installed" $name)" != unfinished ] || continue
        while read -r file; do
            override=/etc/${file#*/lib/}
            if [[ -f $file && (! -e $override || $override -ef $file) ]]; then echo "$file $override"; fi
        done < <("${format}_verify" $name | awk '$1 ~ /^..5/ && $NF ~ "^(/usr)?/lib/systemd/system/" { print $NF }')
    done
}

# A file in /etc replaces the one with the same name, so the unit stays as it is, also after a rollback.
keep_edited_units() {
    local file override
    edited_units | while read -r file override; do
        mkdir -p "${override%/*}"
        cp -p "$file" "$override.quorate"
        sync -f "$override.quorate"
        mv -f "$override.quorate" "$override"
        sync -f "${override%/*}"
    done
}

# unpack_binaries DIRECTORY
unpack_binaries() {
    local name
    mkdir -p "$work/unpacked" "${unpacked%/*}"
    for name in kubeadm kubelet; do
        (cd "$work/unpacked" && "${format}_unpack" "$1/new/$name.$format" $name)
        mv -f "$work/unpacked/usr/bin/$name" "${unpacked%/*}/$name"
    done
    timeout 60 "$unpacked" version --output short >"$work/errors" 2>&1 ||
        decline "the new kubeadm does not run: $(last_errors)" "check that $cache is not mounted with noexec"
}

# describe_download: fails unless there is one that still fits the host. The operator may have installed a third version since.
describe_download() {
    local name now old new
    for name in "${names[@]}"; do
        [ -e "$downloaded/old/$name.$format" ] || return
        now=$("${format}_installed" "$name")
        old=$("${format}_version" "$downloaded/old/$name.$format") && new=$("${format}_version" "$downloaded/new/$name.$format") || return
        case $now in unfinished) now=$old ;; "$old" | "$new") ;; *) return 1 ;; esac
        echo "package $name $now $new"
    done
}

resolve() {
    local name described
    trap 'rm -rf "$work"' EXIT
    rm -rf "$work"
    mkdir -p "$work"
    require_packaged
    names=("kubeadm" "kubelet")
    # Google Cloud's kubectl package has its own version numbers.
    case $("${format}_installed" kubectl) in 1.* | unfinished) names+=(kubectl) ;; esac
    require_source "$minor"
    echo "source $source_file"
    edited_units | awk '{ print "warning " $1 " was edited, and its package replaces it, so the upgrade keeps it as " $2 }'
    if described=$(describe_download); then
        echo "$described"
        unpack_binaries "$downloaded"
        return
    fi
    for name in "${names[@]}"; do resolve_package "$name"; done
    use_repository "$minor"
    ! "${format}_is_unverified" || echo "warning $source_file turns off the signature checks of the Kubernetes packages"
    unpack_binaries "$work/packages"
    [ "$verb" = download ] || return 0
    echo "$source_minor" >"$work/packages/minor"
    find "$work/packages" "${unpacked%/*}" ! -type l -exec sync {} +
    [ ! -e "$cache/downloaded" ] || mv "$cache/downloaded" "$work/outdated"
    mkdir "$cache/downloaded"
    mv "$work/packages" "$downloaded"
}

# converge MINOR FILE...: switches the source, and installs those of the packages that are not installed completely.
converge() {
    local file lacking=()
    trap '"${format}_restore_holds"' EXIT
    ! find_source "$minor" || switch_source "$1"
    for file in "${@:2}"; do
        [ "$("${format}_installed" "$(basename "$file" ".$format")")" = "$("${format}_version" "$file")" ] || lacking+=("$file")
    done
    [[ ${lacking[*]} != */kubelet.* ]] || keep_stopped kubelet
    # A daemon that a package starts must not inherit the locks.
    [ ${#lacking[@]} = 0 ] || ("${format}_install" "${lacking[@]}") 200>&- 201>&-
    # Without a reboot, another process could get the ID in the condition of keep_stopped.
    rm -f /run/systemd/system/kubelet.service.d/quorate-upgrade.conf
    timeout 60 systemctl daemon-reload
}

install_new() {
    local file files=()
    [ -d "$downloaded" ] || { echo "the packages of v$version are missing from $cache; start the upgrade again" >&2; exit 1; }
    for file in "$downloaded"/new/*; do
        [[ $verb == install-kubeadm && ${file##*/} =~ ^(kubelet|kubectl)\. ]] || files+=("$file")
    done
    keep_edited_units
    converge "$minor" "${files[@]}"
}

# Dependencies keep their new versions, so an interrupted installation of one is finished.
roll_back() {
    local file files=("$downloaded"/old/*)
    [ -d "$downloaded" ] || { echo "the previous packages are missing from $cache; reinstall them by hand" >&2; exit 1; }
    for file in "$downloaded"/new/*; do
        [[ -e $downloaded/old/${file##*/} || $("${format}_installed" "$(basename "$file" ".$format")") != unfinished ]] || files+=("$file")
    done
    converge "$(<"$downloaded/minor")" "${files[@]}"
}

clean() {
    [[ $verb == clean-all || ! -e $cache/downloaded ]] || return 0
    "${format}_restore_holds"
    rm -rf "$work"
    [ ! -e "$cache/downloaded" ] || mv "$cache/downloaded" "$work"
    rm -rf "$cache"
}

case $verb in
    resolve | download) resolve ;;
    install-*) install_new ;;
    roll-back) roll_back ;;
    clean-*) clean ;;
esac
