# Inputs: admin_socket

# Sends standard input to HAProxy's `admin_socket` and prints the response. Hosts of other installers may lack socat.
# A master socket stays open until the client shuts down its side.
admin() {
    if type -P socat >/dev/null; then
        timeout 5 socat -t 3 - "UNIX-CONNECT:$admin_socket"
    elif type -P perl >/dev/null; then
        perl -e 'alarm 5; socket(S, 1, 1, 0) && connect(S, pack("S Z108", 1, $ARGV[0])) or die "$ARGV[0]: $!\n";
            syswrite(S, join("", <STDIN>)); shutdown(S, 1); print while <S>' "$admin_socket"
    else
        python3 -ISc 'import socket, sys
s = socket.socket(socket.AF_UNIX); s.settimeout(5); s.connect(sys.argv[1]); s.sendall(sys.stdin.buffer.read()); s.shutdown(socket.SHUT_WR)
sys.stdout.buffer.write(s.makefile("rb").read())' "$admin_socket"
    fi
}

# Prints the PID of the worker that accepts connections, if one responds.
serving_process() { admin <<<"show info" 2>/dev/null | sed -n 's/^Pid: //p' || true; }

# serves_other_than PID
serves_other_than() { [[ $(serving_process) =~ ^[0-9]+$ && ${BASH_REMATCH[0]} != "$1" ]]; }
