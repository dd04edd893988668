# Puts onto a load balancer what makeCertificates.sh has made. Needs steps.sh, secrets.sh, ensureHaproxy.sh, stepAside.sh; reads a secret.
open_private
base64 -d | keep certificates
[ -s "$private/certificates" ] || refuse "the load balancers' certificates did not come with this step; run pulumi up again without --target"
mkdir -m 0700 "$private/made"
limited 10 tar -xzf "$private/certificates" -C "$private/made"
cd "$private/made"
mkdir -p -m 0700 "$folder"
put_haproxy_file 0644 "$folder/ca.crt" <ca.crt
# end_of FILE: the last second of its certificate.
end_of() { date -d "$(openssl x509 -in "$1" -noout -enddate | cut -d= -f2)" +%s; }
for name in endpoint front-proxy-client; do
    # `quorate certs renew` may have made a newer one here.
    [ -e "$folder/$name.pem" ] && [ "$(end_of "$folder/$name.pem")" -gt "$(end_of $name.crt)" ] && continue
    cat $name.crt $name.key >$name.pem
    put_haproxy_file 0600 "$folder/$name.pem" <$name.pem
done
put_haproxy_file 0600 "$folder/seal" <seal
printf 'SetHeader "%s: %s"\n' "$seal_header" "$(<seal)" >seal.pound
put_haproxy_file 0600 "$folder/seal.pound" <seal.pound
cd /
# The first time both are configured by the next step.
if is_changed "$folder/" && [ -e /etc/haproxy/quorate/pound.cfg ]; then
    step_aside
    if limited 60 systemctl is-active --quiet haproxy.service; then reload_or_roll_back haproxy.service come_back; fi
    limited 180 systemctl try-restart pound.service
    come_back
    # The next balancer steps aside for this one.
    if limited 60 systemctl is-active --quiet pound.service; then
        wait_for 60 "Pound to answer on its status port" curl --fail --silent --max-time 1 --output /dev/null "http://127.0.0.1:$status_port/healthz"
    fi
fi
commit_haproxy_files
