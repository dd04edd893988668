# Inputs: data unit member_config()
# Includes: memberSettings.sh

# What quorate cannot do with a member that another installer has set up. Each function prints a reason, or nothing. Needs memberSettings.sh.

# Why moving $data/member would not move all of the member's data.
data_problem() {
    local directory path
    directory=$(member_setting data-dir)
    if [ -n "$(member_setting wal-dir)" ]; then
        echo "its etcd has a separate WAL directory"
    elif [[ -n ${unit-} && -z $directory ]]; then
        echo "the unit $unit sets neither --data-dir nor ETCD_DATA_DIR"
    elif [[ -n $directory && ${directory%/} != "$data" ]]; then
        echo "its etcd has the data directory $directory, but layout.etcdDataDirectory is $data"
    elif [[ $(member_config) == *hostPath:* ]]; then
        for path in $(member_config | sed -n 's/^ *path: *//p' | tr -d "\"'"); do
            [[ $data/ != "${path%/}"/* ]] || return 0
        done
        echo "its etcd manifest mounts another directory of the host at $data"
    fi
}

# Why the member would leave its cluster when it starts with data.
start_problem() {
    grep -qE -e "--force-new-cluster([\"' ]|$)|(--force-new-cluster|\bETCD_FORCE_NEW_CLUSTER)=[\"']?[1tT]" <(member_config | grep -v '^[[:space:]]*#') &&
        echo "its etcd has --force-new-cluster, so it would form a second cluster when it restarts"
}

# Why a new member could not be told the other members, or would not stay with them.
# shellcheck disable=SC2317 # a restore adds no member
join_problem() {
    start_problem && return
    if [ -n "$(member_setting config-file)" ]; then
        echo "its etcd reads a configuration file, and so ignores --initial-cluster"
    elif [ -z "${unit-}" ]; then
        [[ $(member_config) == *$'- etcd\n'* ]] || echo "its manifest does not start etcd as kubeadm writes it"
    elif [[ $(member_config) =~ --initial-cluster(-state)?[=\ ] ]]; then
        echo "the unit $unit has --initial-cluster as a flag, which ETCD_INITIAL_CLUSTER cannot override"
    fi
}
