# Describes the host's keepalived, as lines of a key, a tab and a value; prints nothing if none runs. Needs process.sh.
pid=$(keepalived_process)
[ -n "$pid" ] || exit 0
printf 'supervisor\t%s\n' "$(supervisor "$pid")"
! type -P nft >/dev/null || printf 'nft\tyes\n'

candidates=(/etc/keepalived/keepalived.conf /usr/local/etc/keepalived/keepalived.conf) previous=
while IFS= read -r -d '' argument; do
    [[ $previous != -f && $previous != --use-file ]] || candidates=("$argument")
    [[ $argument != --use-file=* ]] || candidates=("${argument#*=}")
    previous=$argument
done <"/proc/$pid/cmdline"

# show FILE DEPTH: without the password, and followed by the files that it includes.
show() {
    local pattern included
    printf 'file\t%s\n' "$(on_host "$1" /etc/keepalived)"
    tr '\t\r' '  ' <"$1" | awk '{ sub(/auth_pass +[^ ]+/, ""); print "line\t" $0 }'
    [ "$2" -lt 3 ] || return 0
    while read -r pattern; do
        if [[ $pattern != /* ]]; then pattern=${1%/*}/$pattern; elif [[ $1 == /proc/* ]]; then pattern=/proc/$pid/root$pattern; fi
        while read -r included; do show "$included" $(($2 + 1)); done < <(compgen -G "$pattern")
    done < <(awk '$1 == "include" { gsub(/"/, ""); print $2 }' "$1")
}

# A container's own files come first: the host may have one at the other default path.
for file in "${candidates[@]/#//proc/$pid/root}"; do
    [ -f "$file" ] || continue
    show "$(seen_by "$pid" "${file#/proc/"$pid"/root}")" 0
    break
done
