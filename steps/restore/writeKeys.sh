# Inputs: store()

# Reads lines with a key and its value in base64, and stores them in their order. A key without a value is deleted.
# After a lost connection this keeps running, so it ends when a rollback takes the host lock.
lock=$(cat /var/lib/quorate/restore 2>/dev/null)
while read -r key value; do
    [ "$(cat /var/lib/quorate/restore 2>/dev/null)" = "$lock" ] || exit 1
    if [ -z "$value" ]; then store del "$key"; else base64 -d <<<"$value" | store put "$key"; fi >/dev/null || exit 1
done
