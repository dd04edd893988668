# Fails, in words, when this balancer could not serve the address.
for unit in haproxy keepalived; do
    timeout 10 systemctl is-active --quiet $unit || { echo "$unit is not active" >&2; exit 1; }
done
[ -e "$preference_file" ] || { echo "keepalived does not follow $preference_file; run pulumi up to update its configuration" >&2; exit 1; }
