# Inputs: address ports

# Prints each port on which a program at the address responds. The kernel of a frozen host still accepts connections, so only a
# reply counts: sshd sends its banner, and kubelet rejects the plain HTTP request.
replies() {
    exec 3<>"/dev/tcp/$1/$2" || return
    printf 'GET / HTTP/1.0\r\n\r\n' >&3
    read -r -n 1 -u 3 _
}
export -f replies
for port in "${ports[@]}"; do
    { ! timeout 4 bash -c "replies $address $port" 2>/dev/null || echo "$port"; } &
done
wait
