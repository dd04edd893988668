# Inputs: dns_address dns_question

# A question for the API service's own name, asked as DNS does: header, then the name label by label, type A, class IN.
dns_answers() {
    local reply
    # dd makes one datagram of it; the shell would begin a new one at the byte that looks like a newline.
    reply=$(exec 3<>"/dev/udp/$dns_address/53" && printf '%b' "$dns_question" | dd bs=1k iflag=fullblock status=none >&3 &&
        timeout 2 head -c 4 <&3 | od -An -tx1 | tr -d ' \n')
    [[ $reply == 5152????* && $reply == *0 ]] || { echo "reply: ${reply:-none}"; return 1; }
}
