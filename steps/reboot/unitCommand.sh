# Inputs: properties

# Reads how systemd would start a service next. `properties` holds the unit's output of `systemctl show`.

property() { sed -n "s/^$1=//p" <<<"$properties"; }

# words TEXT: one word a line, without its quotes. Nothing is evaluated.
words() {
    local rest=$1 word quoted="\"[^\"]*\"|'[^']*'"
    while [[ $rest =~ ^[[:space:]]*(($quoted|[^[:space:]\"\'])+)(.*) ]]; do
        word=${BASH_REMATCH[1]} rest=${BASH_REMATCH[3]}
        printf '%s\n' "${word//[\"\']/}"
    done
}

# Exports the assignments on standard input, in the format of an EnvironmentFile.
export_assignments() {
    local line key value quote
    # shellcheck disable=SC2162 # A backslash continues the line.
    while read line || [ -n "$line" ]; do
        [[ $line =~ ^([A-Za-z_][A-Za-z0-9_]*)\ *=\ *([\"\']?)(.*) ]] || continue
        key=${BASH_REMATCH[1]} quote=${BASH_REMATCH[2]} value=${BASH_REMATCH[3]}
        while [[ $value != *"$quote"* ]] && read line; do value+=" $line"; done
        [ "$key" = PATH ] || export "$key=${value%"$quote"*}"
    done
}

# Exports the unit's environment, enters its working directory, and sets `arguments` to those of its ExecStart.
load_unit() {
    local file word unexpanded expanded
    export_assignments < <(grep -zs '^[A-Z]*_DIRECTORY=' "/proc/$(property MainPID)/environ" | tr '\0' '\n'; words "$(property Environment)")
    while read -r file _; do
        [ ! -r "$file" ] || export_assignments <"$file"
    done < <(property EnvironmentFiles)
    cd "/$(property WorkingDirectory)" 2>/dev/null || cd / || return
    read -ra unexpanded < <(property ExecStart | sed 's/.* argv\[\]=//; s/ ; ignore_errors=.*//')
    arguments=()
    for word in "${unexpanded[@]:1}"; do
        if [[ $word =~ ^\$([A-Za-z_][A-Za-z0-9_]*)$ ]]; then
            mapfile -t -O ${#arguments[@]} arguments < <(words "$(printenv "${BASH_REMATCH[1]}")")
            continue
        fi
        expanded=
        while [[ $word =~ ^(.*)\$\{([A-Za-z0-9_]+)\}(.*) ]]; do
            word=${BASH_REMATCH[1]} expanded=$(printenv "${BASH_REMATCH[2]}")${BASH_REMATCH[3]}$expanded
        done
        arguments+=("$word$expanded")
    done
}
