# Puts a part of a snapshot's database, which comes in base64, beside the data of this host's member.
umask 077
mkdir -p "$work" || exit 1
if [ "$offset" = 0 ]; then
    # For the copy, and twice for what is made of it; etcd needs what is left.
    read -r free whole < <(df --output=avail,size -B1 "$work" | tail -n 1)
    [ $((free - 3 * size)) -gt $((whole * 15 / 100)) ] ||
        { echo "$data has $((free >> 20)) MiB free; the snapshot needs $((3 * size >> 20)) MiB there, and 15 % of the disk must stay free: free up disk space" >&2; exit 1; }
fi
base64 -d | dd of="$work/etcd.db" oflag=seek_bytes seek="$offset" conv=notrunc bs=1M status=none && exit
echo "$work did not receive the whole database; check whether the disk is full: df $data" >&2
exit 1
