# pod_namespace ADDRESS: the file of the network namespace that has a pod's address. containerd and CRI-O mount it in /run/netns;
# with other runtimes, only the pod's processes refer to it.
pod_namespace() {
    local file
    while read -r file; do
        [[ ! $file -ef /proc/self/ns/net ]] || continue
        [ -z "$(timeout 10 nsenter --net="$file" ip -o address show to "$1" 2>/dev/null)" ] || { echo "$file"; return; }
    done < <({ ls -dt /run/netns/*; stat -L -c '%i %n' /proc/[0-9]*/ns/net | awk '!seen[$1]++ { print $2 }'; } 2>/dev/null)
    return 1
}

# in_pod ADDRESS SCRIPT: runs the host's programs in that namespace, so the pod's image needs none.
in_pod() {
    local namespace
    command -v nsenter >/dev/null || { echo "nsenter is missing: install util-linux" >&2; return 1; }
    namespace=$(pod_namespace "$1") || { echo "no network namespace has the pod's address $1" >&2; return 1; }
    nsenter --net="$namespace" bash -c "$2"
}
