# Inputs: address port
# Includes: process.sh

# Describes the program that accepts connections to `address` and `port`, as lines of a key, a tab and a value; prints nothing if
# there is none. Needs process.sh.
while read -r _ _ _ bound _ users; do
    [[ " * 0.0.0.0 [::] $address [::ffff:$address] " == *" ${bound%:*} "* && $users =~ pid=([0-9]+) ]] || continue
    pid=$(main_process "${BASH_REMATCH[1]}")
    printf 'program\t%s\nsupervisor\t%s\n' "$(<"/proc/$pid/comm")" "$(supervisor "$pid")"
    break
done < <(timeout 10 ss -Hltnp "sport = :$port")
