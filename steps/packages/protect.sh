# Inputs: protected_programs protected_units

# For hosts of another installer, whose versions of Kubernetes, etcd and the container runtime are not quorate's to change.

# protected_files: the binaries of $protected_programs, those that $protected_units run, and the CNI plugins.
protected_files() {
    local unit pid file
    {
        type -aP "${protected_programs[@]}" || true
        for unit in "${protected_units[@]}"; do
            pid=$(timeout 10 systemctl show --property=MainPID --value "$unit")
            readlink "/proc/$pid/exe" || true
        done
        printf '%s\n' /opt/cni/bin/* /usr/{lib,libexec}/cni/* /usr/libexec/crio/*
    } | while read -r file; do
        file=${file% (deleted)}
        [ ! -e "$file" ] || { echo "$file" && readlink -f "$file"; }
    done | sort -u
}

# protected_packages dpkg|rpm: the packages that own those files. Both fail for a file without a package, rpm with the number of those.
protected_packages() {
    local files owners status=0
    mapfile -t files < <(protected_files)
    [ ${#files[@]} != 0 ] || return 0
    if [ "$1" = dpkg ]; then
        owners=$(timeout 120 dpkg --search "${files[@]}" 2>/dev/null) || status=$?
        [ $status -le 1 ] && sed -E '/^(local )?diversion /d; s/: .*//; s/, /\n/g' <<<"$owners" | sed '/^$/d' | sort -u && return
    else
        owners=$(timeout 120 rpm --query --queryformat '%{NAME}\n' --file "${files[@]}") || status=$?
        [ $status -lt 124 ] && sed '/ /d; /^$/d' <<<"$owners" | sort -u && return
    fi
    echo "cannot find the packages that own kubelet and the container runtime: $1 exited with $status" >&2
    return 1
}

# write_pins FILE PACKAGES: writes apt preferences that keep the packages at their versions, or uninstalled, followed by the host's own.
# Unlike a hold, they affect only the commands that are given the file, so an interruption leaves nothing to revert.
write_pins() {
    local package version priority own=
    for package in $2; do
        version=$({ timeout 60 dpkg --status "$package" 2>/dev/null || [ $? = 1 ]; } |
            awk '/^Status: .* config-files/ { is_removed = 1 } $1 == "Version:" && !is_removed { print $2 }')
        if [ -n "$version" ]; then priority=1001; else priority=-1; fi
        printf 'Package: %s\nPin: version %s\nPin-Priority: %s\n\n' "$package" "${version:-*}" $priority
    done >"$1"
    eval "$(timeout 60 apt-config shell own Dir::Etc::Preferences/f)"
    [ ! -f "$own" ] || cat "$own" >>"$1"
}

# warn_of_balancers: for those that are protected because the run cannot take them out of rotation.
warn_of_balancers() {
    local unit
    for unit in "${protected_units[@]}"; do
        [[ $unit == *haproxy* || $unit == *keepalived* ]] || continue
        timeout 10 systemctl is-active --quiet "$unit" || continue
        echo "warning $unit is not upgraded, because quorate cannot take it out of rotation; upgrade it yourself"
    done
}
