# Inputs: containers directories temporary writers

# Prints `INDEX FILES BYTES AGE IS_COMPLETE` for each volume. FILES leaves out a container's temporary files, and AGE is the
# time in seconds since the last change. A volume that is missing, or cannot be read, has no line.

# More files than this are data in any case.
limit=20000

# Prints when kubelet first created one of these directories of a pod's containers: older files are those of init
# containers. The API's times are only precise to the second, and a reboot of the node resets them.
first_start() {
    local directory
    [[ $# -gt 0 && -d ${1%/*} ]] || { echo 0; return; }
    {
        date +%s.%N
        for directory; do [ ! -e "$directory" ] || stat -c %.9W -- "$directory" || echo 0; done
    } | sort -n | head -n 1
}

# Sets `roots` to where a running container's own files are: its writable layer, and the directory that the runtime mounts
# for each VOLUME of its image. The runtime's own processes may be in its cgroup, too.
find_container() {
    local cgroup source target rest
    while read -r cgroup; do
        process=${cgroup%/*}
        [ ! "$process/root" -ef / ] || continue
        layer=$(sed -n 's|^[^ ]* [^ ]* [^ ]* [^ ]* / .*[ ,]upperdir=\([^,]*\).*|\1|p' "$process/mountinfo") || continue
        roots=("$layer")
        while read -r _ _ _ source target rest; do
            [[ $source != */$1/volumes/* ]] || roots+=("$process/root$(printf %b "$target")")
        done <"$process/mountinfo"
        return
    done < <(grep -lsF -- "$1" /proc/[0-9]*/cgroup)
}

for index in "${!directories[@]}"; do
    roots=("${directories[index]}") tests=(! -type d ! -type s ! -type p ! -type c -printf '1 ')
    if [ -n "${containers[index]}" ]; then
        find_container "${containers[index]}"
        # The runtime creates an empty file for each file that it mounts.
        tests=(-type f ! -empty \( -regex "(${layer-}|${process-}/root)($temporary)/.*" -printf '0 ' -o -printf '1 ' \))
    fi
    [[ ${roots[0]} == /* ]] || continue
    read -ra own <<<"${writers[index]}"
    {
        timeout -s KILL 20 find -H "${roots[@]}" -ignore_readdir_race -regextype posix-extended "${tests[@]}" \
            -printf '%s %C@\n' 2>/dev/null && echo end
    } | LC_ALL=C awk -v number="$index" -v since="$(first_start "${own[@]}")" -v now="$(date +%s)" -v limit=$limit '
        $1 == "end" { complete = 1; exit }
        $3 >= since + 0 { files += $1; bytes += $2; if ($3 > last) last = $3 }
        files >= limit { exit }
        END {
            age = last && now > last ? now - last : 0
            if (complete || files) printf "%d %d %.0f %d %d\n", number, files, bytes, age, complete
        }'
done
exit 0
