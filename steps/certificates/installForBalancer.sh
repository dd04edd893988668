# Gives Pound and HAProxy their prepared certificates, and the old ones back when they do not serve the API with them. Needs retry.sh and
# reloadHaproxy.sh.
cd "$folder" || exit 1
umask 077
for name in "${names[@]}"; do
    [ -s "renewal-$name.crt" ] && [ -s "renewal-$name.key" ] || continue
    cat "renewal-$name.crt" "renewal-$name.key" >"new-$name" && sync -d "new-$name" || exit 1
    # One of a run that broke off here stays.
    [ -e "before-$name" ] || ln "$name.pem" "before-$name" || exit 1
    mv -T "new-$name" "$name.pem" || exit 1
    rm -f "renewal-$name.crt" "renewal-$name.key"
done

# Pound reads them at a start only.
begin_anew() { timeout 60 systemctl restart pound && reload_haproxy haproxy; }
serves() {
    curl --fail --silent --max-time 2 --output /dev/null --cacert ca.crt --connect-to ::127.0.0.1: "https://$endpoint/readyz"
}
if cause=$(begin_anew 2>&1); then
    if retry "$seconds" 0.5 serves; then
        rm -f before-*
        exit
    fi
    cause="Pound does not serve https://$endpoint/readyz with its new certificates within $seconds s"
fi
for name in "${names[@]}"; do [ ! -e "before-$name" ] || mv -T "before-$name" "$name.pem"; done
begin_anew
echo "${cause:-the restart of Pound timed out}; the previous certificates were restored" >&2
exit 1
