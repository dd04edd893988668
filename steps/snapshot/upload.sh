# Requires: common.sh take.sh

# A snapshot that quorate uploads to this host. Sent with each call whose store is upload:PURPOSE, and replaces the functions of the same
# names. Retention never sees this directory; the timer deletes what an interrupted command left in it.
upload=/var/lib/quorate/snapshots/uploads/${2#upload:}

# lay STORE FILE OFFSET SIZE: writes one part, in base64 on standard input. The first part discards an earlier attempt.
lay() {
    if [ "$3" = 0 ]; then
        rm -f "$upload/$2"
        mkdir -p "$upload" && room "$4" "$upload" || return
    fi
    base64 -d | dd of="$upload/$2" oflag=seek_bytes seek="$3" conv=notrunc bs=1M status=none ||
        fail "cannot write to $upload; check whether the disk is full: df $upload"
}

# unlay STORE FILE
unlay() { rm -f "$upload/$2"; }

# content STORE FILE
content() { cat "$upload/$2"; }

# slice STORE FILE OFFSET BYTES
slice() { dd if="$upload/$2" iflag=skip_bytes,count_bytes skip="$3" count="$4" bs=1M status=none; }
