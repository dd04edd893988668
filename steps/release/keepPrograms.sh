# A member of etcd runs by what is there: nothing of it is exchanged here either. Follows install.sh.
if [ -e /etc/kubernetes/quorate/member ]; then
    install_program() {
        refuse "$2 of this etcd member is missing, damaged or not the configured version; put the binary with sha256 $(sha256_of "$1") there"
    }
fi
