# Inputs: backup run

# A run's backup in $backup, and the replacement of files.
has_backup() { [ "$(cat "$backup/run" 2>/dev/null)" = "$run" ]; }
is_prepared() { has_backup && [ -e "$backup/prepared" ]; }

# replace SOURCE DESTINATION: atomically.
replace() {
    local temporary=${2%/*}/.${2##*/}.quorate
    ! cmp -s "$1" "$2" || return 0
    cp -p "$1" "$temporary"
    sync -d "$temporary"
    mv -f "$temporary" "$2"
}

# replace_all DIRECTORY [TEST...]: each file below it that passes these tests of find goes to the same path below the root.
replace_all() {
    local file
    find "$1" -type f "${@:2}" | sort | while read -r file; do replace "$file" "${file#"$1"}"; done
}
