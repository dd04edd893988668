# set_kubelet_server URL: kubelet connects there after its next start.
set_kubelet_server() {
    local file=/etc/kubernetes/kubelet.conf edited=/etc/kubernetes/.kubelet.conf.quorate
    cp -p $file $edited && sed -i "s|^    server: .*|    server: $1|" $edited && sync -d $edited && mv -f $edited $file
}
