# Prints the process that has one of apt's or dpkg's locks open, if any.
timeout 5 find /proc/[0-9]*/fd \( -lname '/var/lib/dpkg/lock*' -o -lname /var/lib/apt/lists/lock -o -lname /var/cache/apt/archives/lock \) \
    -printf '%h\n' -quit 2>/dev/null | while IFS=/ read -r _ _ pid _; do
    echo "process $pid ($(cat "/proc/$pid/comm" 2>/dev/null))"
done
