# Includes: process.sh

# Describes the host's keepalived, as lines of a key, a tab and a value; prints nothing if none runs. Needs process.sh.
pid=$(keepalived_process)
[ -n "$pid" ] || exit 0
printf 'supervisor\t%s\n' "$(supervisor "$pid")"
! type -P nft >/dev/null || printf 'nft\tyes\n'
[ ! -x "/proc/$pid/root/usr/bin/curl" ] || printf 'curl\tyes\n'
timeout 5 ss -Hltn 2>/dev/null | awk '{ sub(/.*:/, "", $4); print "port\t" $4 }'

candidates=(/etc/keepalived/keepalived.conf /usr/local/etc/keepalived/keepalived.conf) previous=
while IFS= read -r -d '' argument; do
    [[ $previous != -f && $previous != --use-file ]] || candidates=("$argument")
    [[ $argument != --use-file=* ]] || candidates=("${argument#*=}")
    previous=$argument
done <"/proc/$pid/cmdline"

# show_api_scripts LINE: the text files of a `script` line that query the API.
show_api_scripts() {
    local path
    [[ $1 =~ ^\ *script\  ]] || return 0
    grep -oE '/[[:alnum:]_./-]+' <<<"$1" | while read -r path; do
        [ ! -f "/proc/$pid/root$path" ] || ! grep -qsIE '^[^#]*(https://|kubectl)' "/proc/$pid/root$path" || printf 'api-script\t%s\n' "$path"
    done
}

# show FILE DEPTH: without the password, and with the files that it includes in their place.
show() {
    local heading line pattern included
    heading=$(printf 'file\t%s' "$(on_host "$1" /etc/keepalived)")
    echo "$heading"
    while IFS= read -r line; do
        if [[ $2 -lt 5 && $line =~ ^\ *include[rmwba]?\ +\"?([^\ \"]+) ]]; then
            pattern=${BASH_REMATCH[1]}
            if [[ $pattern != /* ]]; then pattern=${1%/*}/$pattern; elif [[ $1 == /proc/* ]]; then pattern=/proc/$pid/root$pattern; fi
            while read -r included; do show "$included" $(($2 + 1)); done < <(compgen -G "$pattern" | LC_ALL=C sort)
            echo "$heading"
        else
            printf 'line\t%s\n' "$line"
            show_api_scripts "$line"
        fi
    done < <(tr '\t\r' '  ' <"$1" | awk '{ sub(/auth_pass +[^ ]+/, ""); print }')
}

# On SIGUSR1, keepalived writes its effective settings to its temporary directory. The files hold its password, so those that are new are removed.
show_running() (
    blocked=$(awk '$1 == "SigBlk:" { print substr($2, 13) }' "/proc/$pid/status")
    # It reads signals from a descriptor. Until it has blocked this one for that purpose, the signal would terminate it.
    ((0x${blocked:-0} >> ($(kill -l USR1) - 1) & 1)) || exit 0
    directory=$(tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's|^TMPDIR=/|/|p')
    flock -w 8 9 && cd "/proc/$pid/root${directory:-/tmp}" || exit 0
    dumps() { find . -maxdepth 1 -type f -name 'keepalived*.data' -uid "$(stat -c %u "/proc/$pid")" -printf '%f %T@\n'; }
    before=$(dumps) settings=
    kill -USR1 "$pid"
    for _ in {1..40}; do
        sleep 0.1
        while read -r name _; do
            # The next heading shows that the instances are complete.
            settings+=$(awk '/^-+</ && inside { printf "%s", text; exit } inside && !/Password/ { text = text "running\t" $0 "\n" }
                /< VRRP Topology >/ { inside = 1 }' "./$name")
        done < <(dumps | grep -vxFe "$before")
        [ -z "$settings" ] || break
    done
    dumps | while read -r name _; do [[ $before == *"$name "* ]] || rm -f "./$name"; done
    echo "$settings"
) 9<"/proc/$pid/cmdline"

# A container's own files come first: the host may have one at the other default path.
for file in "${candidates[@]/#//proc/$pid/root}"; do
    [ -f "$file" ] || continue
    show "$(seen_by "$pid" "${file#/proc/"$pid"/root}")" 0
    break
done
# It may be stopping.
show_running || true
