# Inputs: baseline hosts_directory kubelet_logins marker
# Requires: ../steps.sh

# remove_registries "KEPT...": deletes quorate's files below $hosts_directory, except those with these relative paths, and
# $kubelet_logins, unless `kubelet` is among them. Needs steps.sh.
remove_registries() {
    local file
    if [[ " $1 " != *" kubelet "* ]] && grep -qsF "$marker" "$kubelet_logins"; then
        cmp -s "$kubelet_logins" "$baseline/files$kubelet_logins" || save_edit "$kubelet_logins" "$kubelet_logins" "$kubelet_logins"
        changed "removed $kubelet_logins"
        rm -f "$kubelet_logins" "$baseline/files$kubelet_logins"
    fi
    for file in "$hosts_directory"/*/hosts.toml "$hosts_directory"/*/quorate-{ca.pem,login}; do
        [[ -e $file && " $1 " != *" ${file#"$hosts_directory"/} "* ]] || continue
        [[ $file != *.toml ]] || grep -qxF "$marker" "$file" || continue
        changed "removed $file"
        rm -f "$file"
        # Even an empty directory would hide the operator's _default.
        rmdir "${file%/*}" 2>/dev/null || :
    done
}
