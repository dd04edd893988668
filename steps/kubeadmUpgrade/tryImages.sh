# Inputs: socket
# Includes: criSocket.sh

# Runs commands in containers that have no network and only read-only volumes, and prints `trial STATUS OUTPUT` for each. Standard
# input has a line of `IMAGE COMMAND VOLUMES` for each. The last two are NUL-terminated words, and like OUTPUT in base64; a volume is
# a host path and a mount path. Needs criSocket.sh.
while read -r image command volumes; do
    mapfile -d '' words < <(base64 -d <<<"$command")
    mounts=()
    while read -rd '' from && read -rd '' to; do
        [ ! -e "$from" ] || mounts+=(--mount "type=bind,src=$from,dst=$to,options=rbind:ro")
    done < <(base64 -d <<<"$volumes")
    output=$(timeout --kill-after=5 60 ctr --address "$socket" --namespace k8s.io run --rm "${mounts[@]}" \
        "$image" "quorate-trial-$$-$RANDOM" "${words[@]}" 2>&1 </dev/null)
    echo "trial $? $(base64 -w0 <<<"$output")"
done
