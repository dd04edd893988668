# append_chain CERTIFICATE PKI: makes a server's certificate carry the CA, signed by its predecessors. Clients that have read an
# earlier CA, and never read it again, can then still verify the server. No trust file has these certificates, so they admit nobody.
append_chain() {
    [[ -e $2/cross.pem && -e $1 ]] || return 0
    cp -p "$1" "$1.chain" && { openssl x509 -in "$1" && cat "$2/cross.pem"; } >"$1.chain" && sync -d "$1.chain" && mv -f "$1.chain" "$1"
}
