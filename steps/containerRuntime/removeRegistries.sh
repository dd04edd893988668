# remove_registries "KEPT...": deletes quorate's files below $hosts_directory, except those with these relative paths. Needs steps.sh.
remove_registries() {
    local file
    for file in "$hosts_directory"/*/hosts.toml "$hosts_directory"/*/quorate-ca.pem; do
        [[ -e $file && " $1 " != *" ${file#"$hosts_directory"/} "* ]] || continue
        [[ $file == *.pem ]] || grep -qxF "$marker" "$file" || continue
        changed "removed $file"
        rm -f "$file"
        # Even an empty directory would hide the operator's _default.
        rmdir "${file%/*}" 2>/dev/null || :
    done
}
