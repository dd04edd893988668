# Saves all that a member has, also what its log alone has: entries that the others had accepted may have been acknowledged to clients, and
# etcd's --force-new-cluster throws those away of which this member had not heard that. So it is elected once more, by stand-ins for members
# that are gone. They begin with nothing, which etcd must never be given elsewhere; here nobody else hears them: this runs in a network of its
# own, on a copy of the data.
cd "$work" || exit 1
running=()
trap 'kill "${running[@]}" 2>/dev/null; wait' EXIT

# begin NAME URL [FLAGS]: a member that listens at URL, and to root alone. With a quota it would raise an alarm that stays in the data. The
# socket is a file in this directory; etcd 3.5 requires the form HOST:PORT.
begin() {
    timeout 5 ip address add "$(sed 's|.*//||; s|:[0-9]*$||; s|[][]||g' <<<"$2")" dev lo
    ./etcd --name "$1" --data-dir "$1" --listen-peer-urls "$2" --initial-advertise-peer-urls "$2" --listen-client-urls "unix://$1.client:0" \
        --advertise-client-urls http://127.0.0.1:1 --peer-cert-file peer.crt --peer-key-file peer.key --peer-trusted-ca-file peer.crt \
        --heartbeat-interval 300 --election-timeout 3000 --quota-backend-bytes=-1 "${@:3}" >"$1.log" 2>&1 &
    running+=($!)
}

# Given several processes, kill succeeds if any of them runs.
all_run() {
    local pid
    for pid in "${running[@]}"; do kill -0 "$pid" 2>/dev/null || return; done
}

# succeeds SECONDS COMMAND...: within that time, while all members run.
succeeds() {
    local end=$((SECONDS + $1)) said
    until said=$("${@:2}" 2>&1); do
        all_run && [ $SECONDS -lt $end ] && sleep 0.2 && continue
        echo "the data cannot be read: $(tail -n 1 <<<"$said"); etcd logged: $(grep -hv '"level":"info"' ./*.log | tail -n 1)" >&2
        return 1
    done
}
# A member that begins tells nobody but other members anything before there is quorum.
list_members() { curl --silent --show-error --fail --http1.1 --max-time 5 --cacert peer.crt --cert peer.crt --key peer.key --output members "$url/members"; }
ask() { env -u ETCDCTL_CACERT -u ETCDCTL_CERT -u ETCDCTL_KEY timeout 3600 etcdctl --endpoints unix://own.client:0 "$@"; }
refuse_learner() {
    echo "this member is a learner, which cannot be elected; bring a voting member back, or reinstall the hosts and restore a snapshot" >&2
    exit 1
}

timeout 5 ip link set lo up
begin own "$url"
# etcd 3.5 learns the members from its log, and campaigns only once it has applied their changes. A learner never does.
succeeds 600 grep -qE 'starting a new election|failed to publish local member' own.log && succeeds 60 list_members || exit 1
# A new member knows no members until it has received the data.
grep -q peerURLs members || refuse_learner
all=own=$url
voters=()
while read -r peer learner; do
    if [ "$peer" = "$url" ]; then
        [ -z "$learner" ] || refuse_learner
        continue
    fi
    name=other$((count += 1))
    all+=,$name=$peer
    [ -n "$learner" ] || voters+=("$name $peer")
done < <(tr '{' '\n' <members | sed -n 's/.*"peerURLs":\["\([^"]*\)"[^]]*\]\(,"isLearner":true\)\{0,1\}.*/\1 \2/p')
# With it they are a quorum.
for voter in "${voters[@]:0:(${#voters[@]} + 1) / 2}"; do
    read -r name peer <<<"$voter"
    begin "$name" "$peer" --initial-cluster-state existing --initial-cluster "$all"
done
# A linearizable read. `endpoint health` would never succeed on data that has an alarm.
succeeds 1800 ask get health || exit 1
if [ -n "$must_be_intact" ]; then
    # The status lists the alarms of all members.
    status=$(ask endpoint status -w json) && [[ $status =~ \"member_id\":([0-9]+) ]] || { echo "its etcd member reports no status" >&2; exit 1; }
    [[ ! $status =~ memberID:${BASH_REMATCH[1]}\ +alarm:CORRUPT ]] || { echo "its etcd member has the alarm CORRUPT" >&2; exit 1; }
fi
succeeds 60 ask snapshot save etcd.db
