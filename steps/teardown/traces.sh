# Prints what tells whose this host is, a line each; changes nothing. Needs leftBehind.sh.
mark=/var/lib/quorate/owner
authority=/etc/kubernetes/pki/ca.crt
balancer=/etc/haproxy/quorate/haproxy.cfg

[ ! -e $mark ] || { echo mark; sed 's/^/mark /' $mark; }
[ ! -e $authority ] ||
    echo "ca sha256:$(openssl x509 -in $authority -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum | cut -d' ' -f1)"
[ ! -e $balancer ] || sed -n 's/^ *server [^ ]* \([^ :]*\):.*/server \1/p' $balancer
! joined_as_control_plane || echo "joined control-plane"
[ ! -e /etc/kubernetes/quorate/formed ] || echo formed
[ ! -e /var/lib/quorate/removing ] || echo removing
! joined_as_worker || echo "joined worker"
for path in "${traces[@]}"; do
    [ ! -e "$path" ] || echo "found $path"
done
