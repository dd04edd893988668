# Requires: ../ownServers.sh

# find_etcd_tool NAME: makes etcdctl or etcdutl callable through PATH, and installs nothing. Takes the host's, else the one in the container
# of the running member, which disappears when the member stops. Needs ownServers.sh.
find_etcd_tool() {
    local pid directory
    # Distributions still ship etcdctl 3.3, which defaults to API v2 and has no such command.
    timeout 5 "$1" version >/dev/null 2>&1 && return
    for pid in $(own_servers etcd); do
        # Root runs this binary, and users can name cgroups of their own, so the owner counts too.
        grep -qsE '^Uid:[[:space:]]+0[[:space:]]' "/proc/$pid/status" || continue
        directory=/proc/$pid/root/usr/local/bin
        [ -x "$directory/$1" ] && PATH=$directory:$PATH && return
    done
    echo "this host has neither $1 3.4 or later nor a running etcd static pod that contains it; start etcd, or install $1 in /usr/local/bin" >&2
    return 127
}
