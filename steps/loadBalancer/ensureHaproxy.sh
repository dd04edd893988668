# Inputs: baseline
# Includes: ../retry.sh ../connections/admin.sh reloadHaproxy.sh
# Requires: ../steps.sh

# Replaces HAProxy's files and loads them. After a failed reload, the files are those that HAProxy can start with at the next boot.
# Needs steps.sh and reloadHaproxy.sh.
haproxy_files=()

# previous_of PATH: a hard link to its previous content.
previous_of() { printf '%s/.%s.previous' "${1%/*}" "${1##*/}"; }

# put_haproxy_file MODE PATH: as put_file, but can be rolled back, with its baseline, until commit_haproxy_files.
put_haproxy_file() {
    local file
    haproxy_files+=("$2")
    # An interrupted run may have replaced it already.
    if ! is_pending "$2" || [ ! -e "$(previous_of "$2")" ]; then
        for file in "$baseline/files$2" "$2"; do [ ! -e "$file" ] || ln -f "$file" "$(previous_of "$file")"; done
    fi
    put_file "$@"
}

commit_haproxy_files() {
    local file
    for file in "${haproxy_files[@]}"; do rm -f "$(previous_of "$file")" "$(previous_of "$baseline/files$file")"; done
}

roll_back_haproxy_files() {
    local path file
    for path in "${haproxy_files[@]}"; do
        [ -e "$(previous_of "$baseline/files$path")" ] || rm -f "$baseline/files$path"
        for file in "$path" "$baseline/files$path"; do
            [[ ! -e $(previous_of "$file") || $(previous_of "$file") -ef $file ]] || mv -f "$(previous_of "$file")" "$file"
        done
    done
    commit_haproxy_files
}

# reload_or_roll_back UNIT [COMMAND...]: if the reload fails, runs COMMAND and refuses.
reload_or_roll_back() {
    local cause
    changed "$1 reload"
    ! cause=$(reload_haproxy "$1" 2>&1) || return 0
    roll_back_haproxy_files
    "${@:2}"
    refuse "$cause. Its previous files were restored; fix the cause and rerun the command"
}

# ensure_haproxy UNIT [ACTION]: as ensure_service.
ensure_haproxy() {
    if [ "$2" = reload ] && limited 60 systemctl is-active --quiet "$1"; then
        ensure_service "$1"
        reload_or_roll_back "$1"
    else
        ensure_service "$1" "${2#reload}"
    fi
    commit_haproxy_files
}
