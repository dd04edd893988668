# Inputs: format source_files

# The host's entry for a repository that is laid out like pkgs.k8s.io: a line of a .list file, a stanza of a .sources file, or a section
# of a .repo file. Needs $source_files and $format.

# source_entries FILE MINOR: prints "ENABLED IS_MINOR MINOR FIRST,LAST" for each entry. CRI-O's repositories have the same layout.
source_entries() {
    awk -v kind="${1##*.}" -v wanted="$2" -v format="$format" '
        function finish(last) {
            if (minor != "" && (enabled || kind == "repo")) print enabled, minor == wanted, minor, first "," last
            minor = ""; enabled = 1; first = last + 1
        }
        NR == 1 || kind == "list" || (kind == "sources" && /^[ \t\r]*$/) || (kind == "repo" && /^\[/) { finish(NR - 1) }
        { line = tolower($0); sub(/(^|[ \t])#.*/, "", line) }
        line ~ /^enabled[ \t]*[:=][ \t]*(0|no|false|off)/ { enabled = 0 }
        minor == "" && line !~ /^(deb-src|gpgkey|;)|[^a-z]cri-?o[^a-z]/ && match(line, "v1[.][0-9]+/" format) {
            minor = substr(line, RSTART + 1, RLENGTH - 5)
        }
        END { finish(NR) }' "$1"
}

# find_source MINOR: sets $source_file, $source_lines and $source_minor. Prefers an enabled entry, then that minor version, then the newest.
find_source() {
    local file entry
    read -r _ _ source_minor source_lines source_file < <(
        for file in "${source_files[@]}"; do
            [ ! -f "$file" ] || source_entries "$file" "$1" | while read -r entry; do echo "$entry $file"; done
        done | sort -rV
    )
}

# source_edit MINOR: the sed command that points the entry at this minor version.
source_edit() { echo "${source_lines}s|v${source_minor/./[.]}/$format|v$1/$format|g"; }

# derived_source MINOR: prints the entry for this minor version, with its keys and credentials.
derived_source() { sed -n -e "$(source_edit "$1")" -e "${source_lines}p" "$source_file"; }

# switch_source MINOR: edits the entry in place, and nothing else in its file.
switch_source() {
    [ "$source_minor" != "$1" ] || return 0
    sed -i --follow-symlinks "$(source_edit "$1")" "$source_file"
    sync -f "$source_file"
}
