# Inputs: addresses port

# Prints a line for each of $addresses: the address, and what kube-proxy's health port returns there.
# shellcheck disable=SC2016 # expanded by the inner shell
printf '%s\n' "${addresses[@]}" | xargs -n 1 -P 100 sh -c \
    'printf "%s %s\n" "$1" "$(curl --silent --globoff --noproxy "*" --connect-timeout 1 --max-time 2 "http://$1:$0/livez" | head -c 2000 | tr -d "\n")"' "$port"
