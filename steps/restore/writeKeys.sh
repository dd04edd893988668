# Inputs: store()

# Reads lines with a key and its value in base64, and stores them in their order. A key without a value is deleted.
while read -r key value; do
    if [ -z "$value" ]; then store del "$key"; else base64 -d <<<"$value" | store put "$key"; fi >/dev/null || exit 1
done
