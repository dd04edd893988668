# Fails where a new member's database has no room beside the old one, which is kept. It will be as large as the other members', $size.
[ "$size" != 0 ] || size=$(stat -c %s "$data/member/snap/db" 2>/dev/null || echo 0)
[ -d "$data" ] || data=${data%/*}
read -r free whole < <(df --output=avail,size -B1 "$data" | tail -n 1)
[ $((free - size)) -gt $((whole * 15 / 100)) ] && exit
echo "$data has $((free >> 20)) MiB free; a new member needs $((size >> 20)) MiB in addition to the old data, and 15 % of the disk must stay free: free up disk space" >&2
exit 1
