# Inputs: directories, writers, containers, temporary

# Prints `INDEX FILES BYTES AGE` for each volume. FILES leaves out a container's temporary files, and AGE is the time in
# seconds since the last change. A volume that is missing, or cannot be read to its end, has no line.

# More files than this are data in any case.
limit=20000

# Prints when kubelet first created one of these directories of a pod's containers: older files are those of init
# containers. The API's times are only precise to the second, and a reboot of the node resets them.
first_start() {
    local directory
    [ $# -gt 0 ] && [ -d "${1%/*}" ] || { echo 0; return; }
    {
        date +%s.%N
        for directory; do [ ! -e "$directory" ] || stat -c %.9W -- "$directory" || echo 0; done
    } | sort -n | head -n 1
}

# Prints the writable layer of a running container. The runtime's own processes may be in its cgroup, too.
writable_layer() {
    local cgroup
    while read -r cgroup; do
        [ ! "${cgroup%/*}/root" -ef / ] || continue
        sed -n 's|^[^ ]* [^ ]* [^ ]* [^ ]* / .*[ ,]upperdir=\([^,]*\).*|\1|p' "${cgroup%/*}/mountinfo" && return
    done < <(grep -lsF -- "$1" /proc/[0-9]*/cgroup)
}

for index in "${!directories[@]}"; do
    directory=${directories[index]} tests=(! -type d ! -type s ! -type p ! -type c -printf '1 ')
    if [ -n "${containers[index]}" ]; then
        directory=$(writable_layer "${containers[index]}")
        # The runtime creates an empty file for each file that it mounts.
        tests=(-type f ! -empty \( -regex "$directory($temporary)/.*" -printf '0 ' -o -printf '1 ' \))
    fi
    [[ $directory == /* ]] || continue
    read -ra own <<<"${writers[index]}"
    {
        timeout -s KILL 20 find -H "$directory" -ignore_readdir_race -regextype posix-extended "${tests[@]}" \
            -printf '%s %C@\n' 2>/dev/null && echo end
    } | LC_ALL=C awk -v number="$index" -v since="$(first_start "${own[@]}")" -v now="$(date +%s)" -v limit=$limit '
        $1 == "end" { complete = 1; exit }
        $3 >= since + 0 { files += $1; bytes += $2; if ($3 > last) last = $3 }
        files >= limit { exit }
        END { if (complete || files) printf "%d %d %.0f %d\n", number, files, bytes, (last && now > last) ? now - last : 0 }'
done
exit 0
