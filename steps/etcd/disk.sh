# Prints what the disk of etcd's data is like: `room FREE TOTAL` in bytes, and how long the member has waited for it to write, as its metrics
# have it since it began: twice, each time after a line `look`. It returns as soon as the writes in between were fast;
# slow ones are averaged over a second, and it waits up to three for a write to finish.
printf 'room %s\n' "$(df --block-size=1 --output=avail,size "$data" | tail -n 1)"
look() { echo look; { curl --silent --max-time 2 http://127.0.0.1:2381/metrics || [ $? != 7 ] || client_metrics; } | grep '^etcd_disk_wal_fsync_duration_seconds_'; }
before=$(look)
after=$before
is_fast() { awk '/_sum / { sum = $2 - sum } /_count / { count = $2 - count } END { exit !(sum < count * 0.05) }' <<<"$before"$'\n'"$after"; }
for turn in {1..15}; do
    # A member that is down has nothing to tell.
    [ "$before" != look ] || break
    sleep 0.2
    after=$(look)
    if [ "$after" != "$before" ] && { [ "$turn" -ge 5 ] || is_fast; }; then break; fi
done
printf '%s\n' "$before" "$after"
