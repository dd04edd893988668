# Ends the connections to one API server, of one frontend after the other; prints how many of each are left. Needs endQuietly.sh.
for index in "${!sockets[@]}"; do
    is_ingress=$ingress end_quietly "$seconds" "${sockets[index]}" "${sessions[index]}"
    echo "$left"
done
