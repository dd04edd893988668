# Explains why apt or dnf cannot use a package source.

# Both print passwords and tokens in some errors.
without_credentials() { sed -E 's|://[^/ ]*@|://|g; s|(://[^? ]*)[?][^ ]*|\1|g'; }

# source_reason: prints the first cause in the output on standard input, on one line. It omits what differs between hosts with the same
# fault, so that the plan can report it once.
source_reason() {
    without_credentials | awk '
        /^Err:/ && cause == "" { is_detail = 1; next }
        is_detail && /^ / { cause = cause $0; next }
        { is_detail = 0 }
        /^  - (Curl error|Status code)/ && cause == "" { cause = substr($0, 5) }
        /^(E: |\[MIRROR\] )|[Pp]ublic key for|is not signed|GPG [Kk]eys? / && error == "" { error = $0 }
        /^Error/ { last = "" }
        NF { last = last " " $0 }
        END { print cause != "" ? cause : error != "" ? error : substr(last, length(last) > 400 ? length(last) - 400 : 1) }' |
        sed -E 's/ [[(](IP: |invalid (since|for) )[^])]*[])]//g; s/ after [0-9]+ m[a-z]+//; s/^ *((E|Error): )?//; s/\.? *$//' | tr -s ' \t' ' '
}

# source_fix REASON KEY: KEY is where the source's signing key is configured, if that is known.
source_fix() {
    case ${1,,} in
        *"no space left"* | *"enough free space"*) echo "free disk space in /var" ;;
        *"release is expired"* | *"not valid yet"*) echo "check the host's clock, and that the mirror is up to date" ;;
        *"changed its"*) echo "accept the change with \`apt-get update --allow-releaseinfo-change\`" ;;
        *certificate*) echo "check the server's TLS certificate, and the host's clock and CA certificates" ;;
        *signature* | *"signing key"* | *"public key"* | *"gpg "* | *"not signed"*)
            echo "install the repository's current signing key${2:+ ($2)}" ;;
        *"code: 40"[13]* | 40[13]\ *) echo "check its credentials" ;;
        *"code: 404"* | *"not found"* | *"release file"*) echo "correct its URL or update the mirror" ;;
        *) echo "run again when it is reachable" ;;
    esac
}
