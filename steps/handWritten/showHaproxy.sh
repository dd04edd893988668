# Inputs: port sections
# Includes: process.sh ../connections/admin.sh

# Describes the HAProxy that listens on `port`, as lines of a key, a tab and a value; prints nothing if there is none. Needs process.sh and
# admin.sh.
pid='' worker=''
for listener in $(ss -Hltnp "sport = :$port" | grep -o 'pid=[0-9]*' | cut -d= -f2); do
    grep -qsa haproxy "/proc/$listener/cmdline" || continue
    pid=$(main_process "$listener")
    [[ -n $worker && $listener == "$pid" ]] || worker=$listener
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

# listening OPTION COLUMN: the descriptor and the address of each socket on which the worker listens.
listening() {
    ss -Hlnp "$1" | awk -v column="$2" -v own="pid=$worker,fd=" 'index($0, own) { print substr($0, index($0, own) + length(own)) + 0, $column }'
}

# bound_path PATH: what HAProxy has made of a socket's path with variables. It binds a temporary name, and renames that.
bound_path() {
    local pattern path
    [[ $1 == *\$* ]] || { echo "$1"; return; }
    # shellcheck disable=SC2016
    pattern=$(sed -E 's/\$(\{[^}]*\}|\w+)/*/g' <<<"$1")
    while read -r _ path; do
        # shellcheck disable=SC2053
        [[ ${path%.*.tmp} != $pattern ]] || { echo "${path%.*.tmp}"; return; }
    done < <(listening -x 5 | sort -n)
    return 1
}

# Only these lines leave the host: others may hold passwords.
wanted=$sections
wanted+='|master-worker|mode|bind|default_backend|use_backend|server(-template)?|default-server|(no +)?option|http-check|tcp-check'
wanted+='|source|timeout|ca-base|crt-base|ssl-[a-z-]+|acl +[^ ]+ +(req\.)?hdr\([Hh]ost\)'
admin_socket=
for file in "${files[@]}"; do
    [ -f "$file" ] || continue
    printf 'file\t%s\n' "$(on_host "$file" /etc/haproxy)"
    tr '\t\r' '  ' <"$file" | grep -E "^ *($wanted)( |\$)" |
        awk '$1 ~ /^(option|http-check|tcp-check)$/ && tolower($0) ~ /auth/ { $0 = $1 " " $2 (/ \/readyz/ ? " /readyz" : "") " (hidden)" }
            { print "line\t" $0 }'
    while read -r socket is_admin; do
        [ "$is_admin" = 0 ] || printf 'configured-socket\t%s\n' "$socket"
        socket=$(bound_path "$socket") || continue
        socket=$(seen_by "$pid" "$socket") || continue
        [ "$is_admin" = 0 ] || printf 'socket\t%s\n' "$socket"
        [[ -n $admin_socket && $is_admin == 0 ]] || admin_socket=$socket
    done < <(tr -d "\"'\r" <"$file" | awk '{ sub(/#.*/, ""); sub(/unix@/, "") }
        $1 == "stats" && $2 == "socket" && $3 ~ /^[\/$]/ { print $3, ($0 ~ /level[ \t]+admin/) }')
done

commands='show servers state'
while read -r descriptor address; do
    printf 'listens\t%s %s\n' "$descriptor" "$address"
    commands+="; show fd $descriptor"
done < <(listening -t 4)
# A socket of any level lists the servers.
[ -z "$admin_socket" ] || admin <<<"$commands" 2>/dev/null | sed -n -e '1,/^$/s/^/state\t/p' \
    -e 's/^ *\([0-9]*\) : .* l\.st=.* fe=\([^ ]*\).*/frontend\t\1 \2/p'
# Column 37 is `check_status`; HAProxy only appends columns.
[ -z "$admin_socket" ] || admin <<<"show stat" 2>/dev/null | awk -F, '$37 ~ /L[46]OK$/ { print "non-http-check\t" $1 }'
