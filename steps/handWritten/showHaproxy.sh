# Describes the HAProxy that listens on `port`, as lines of a key, a tab and a value; prints nothing if there is none. Needs process.sh.
pid=
for listener in $(ss -Hltnp "sport = :$port" | grep -o 'pid=[0-9]*' | cut -d= -f2); do
    ! grep -qsa haproxy "/proc/$listener/cmdline" || pid=$(main_process "$listener")
done
[ -n "$pid" ] || exit 0
printf 'pid\t%s\nsupervisor\t%s\n' "$pid" "$(supervisor "$pid")"
! seen_by "$pid" /var/lib/haproxy >/dev/null || printf 'state-directory\tyes\n'
! type -P socat perl python3 | grep -q . || printf 'client\tyes\n'

files=() previous=
while IFS= read -r -d '' argument; do
    [[ $argument != -W && $argument != -Ws ]] || printf 'master\tyes\n'
    if [[ $previous == -f || $previous == -- ]] && found=$(seen_by "$pid" "$argument"); then
        if [ -d "$found" ]; then files+=("$found"/*.cfg); else files+=("$found"); fi
    fi
    [ "$previous" = -- ] || previous=$argument
done <"/proc/$pid/cmdline"

# Only these lines leave the host: others may hold passwords.
wanted='global|defaults|frontend|backend|listen|userlist|peers|resolvers|mailers|program|ring|cache|http-errors|log-forward'
wanted+='|master-worker|mode|bind|default_backend|use_backend|server|default-server|(no +)?option|http-check|tcp-check'
for file in "${files[@]}"; do
    [ -f "$file" ] || continue
    printf 'file\t%s\n' "$(on_host "$file" /etc/haproxy)"
    tr '\t\r' '  ' <"$file" | grep -E "^ *($wanted)( |\$)" | grep -viE '^ *(option|http-check|tcp-check) .*auth' | sed 's/^/line\t/'
    while read -r socket; do
        printf 'configured-socket\t%s\n' "$socket"
        ! socket=$(seen_by "$pid" "$socket") || printf 'socket\t%s\n' "$socket"
    done < <(tr -d "\"'\r" <"$file" | awk '{ sub(/#.*/, ""); sub(/unix@/, "") }
        $1 == "stats" && $2 == "socket" && $3 ~ /^\// && /level[ \t]+admin/ { print $3 }')
done
