# Inputs: config count pid

# Runs a second HAProxy with `config`, which has no frontend, until it has checked `count` servers. Prints each server, a tab and the
# result. The HAProxy that serves, process `pid`, is not touched.
if [ ! "/proc/$pid/ns/pid" -ef /proc/self/ns/pid ]; then
    program=(nsenter --target "$pid" --mount --pid --setuid "$(awk '/^Uid:/ { print $2 }' "/proc/$pid/status")"
        --setgid "$(awk '/^Gid:/ { print $2 }' "/proc/$pid/status")" "$(readlink "/proc/$pid/exe")")
else
    program=("$(PATH=$PATH:/usr/local/sbin:/usr/sbin type -P haproxy || echo haproxy)")
fi
# HAProxy does not start without a listener. An abstract socket leaves no file. A container's user must be able to open the pipe.
exec 3< <(printf 'global\nstats socket abns@quorate-check-%s level user\n%s\n' "$$" "$config")
chmod a+r /dev/fd/3
exec 4< <(exec timeout -s KILL 10 "${program[@]}" -db -f /dev/stdin <&3 2>&1)
trial=$!
declare -A checked=()
while ((${#checked[@]} < count)) && read -r line <&4; do
    if [[ $line =~ Health\ check\ for\ [a-z\ ]*server\ ([^ ]+)\ ([a-z ]+),\ reason:\ (.*),\ check\ duration ]]; then
        checked[${BASH_REMATCH[1]}]=yes
        printf '%s\t%s: %s\n' "${BASH_REMATCH[@]:1}"
    elif [[ $line =~ ^(\[ALERT\]|timeout:|nsenter:) ]]; then
        printf 'error\t%s\n' "${line##* : }"
    fi
done
kill "$trial" 2>/dev/null || true
