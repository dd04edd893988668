# Puts a kubelet's prepared certificate where kubelet itself puts one, and its old one back when kubelet does not come up with it or
# nobody accepts it. At its start, kubelet requests or self-signs a new serving certificate. Needs retry.sh, useRotated.sh.
cd "$pki" || exit 1
umask 077
before=$(readlink -f kubelet-client-current.pem)
[ -L kubelet-client-current.pem ] || [ ! -e kubelet-client-current.pem ] || { before=$PWD/kubelet-client-before.pem; cp -p kubelet-client-current.pem "$before" || exit 1; }
use() { ln -sfn "$1" kubelet-client-new.pem && mv -T kubelet-client-new.pem kubelet-client-current.pem; }
if [ -s "$prepared.crt" ] && [ -s "$prepared.key" ]; then
    new="$PWD/kubelet-client-$(date +%Y-%m-%d-%H-%M-%S).pem"
    cat "$prepared.crt" "$prepared.key" >"$new" && sync -d "$new" && use "$new" || exit 1
    rm -f "$prepared.crt" "$prepared.key"
    [ "$keeps_serving_certificate" = true ] || rm -f kubelet.crt kubelet.key kubelet-server-*.pem
fi
was_embedded=
if embeds_certificate && is_valid kubelet-client-current.pem; then use_rotated && was_embedded=yes || exit 1; fi

timeout 120 systemctl is-active --quiet kubelet || exit 0
timeout 120 systemctl restart kubelet || exit 1
is_accepted() {
    curl --fail --silent --max-time 2 --output /dev/null http://127.0.0.1:10248/healthz || return
    if type -P kubectl >/dev/null; then
        kubectl --kubeconfig=/etc/kubernetes/kubelet.conf --request-timeout=5s get node "$host" >/dev/null 2>&1
    else
        # Kubespray's workers have no kubectl.
        curl --fail --silent --insecure --max-time 5 --output /dev/null --cert "$PWD/kubelet-client-current.pem" \
            "$(sed -n 's/^ *server: *//p' /etc/kubernetes/kubelet.conf | head -n 1)/api/v1/nodes/$host"
    fi
}
retry "$seconds" 0.5 is_accepted && exit
if [ "$before" = "$(pwd -P)/kubelet-client-current.pem" ]; then rm -f kubelet-client-current.pem; else use "$before"; fi
[ -z "$was_embedded" ] || is_valid kubelet-client-current.pem || cp -p kubelet.conf.before "$kubelet_conf"
timeout 120 systemctl restart kubelet
echo "kubelet is not healthy, or the API does not accept its new certificate, within $seconds s; the previous certificate was restored" >&2
exit 1
