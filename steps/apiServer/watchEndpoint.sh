# Inputs: endpoint_address endpoint_url failover_seconds must_watch restore_files() stop_server()
# Requires: ../endServers.sh ../retry.sh

# Runs stop_server, and starts the API server again if the cluster's endpoint stays down without it. The host decides this alone:
# without the API, quorate may be unable to confirm its lock, and then sends no command. Prints `endpoint down` after such a
# rollback, and `endpoint unwatched` if this host cannot tell. Needs endServers.sh, stop_server and restore_files.

# A refusal of the anonymous request comes from an API server, too. One that is shutting down returns 429.
endpoint_responds() {
    local status
    status=$(curl --silent --insecure --noproxy '*' --max-time 3 --output /dev/null --write-out '%{http_code}' "$endpoint_url/version")
    [[ $status == 200 || $status == 40[13] ]]
}

# With direct server return or anycast, every server has the address on its loopback interface, and reaches only itself there.
if [ -n "$(timeout 10 ip -o address show dev lo to "$endpoint_address")" ] || ! retry 5 0.5 endpoint_responds; then
    echo "endpoint unwatched"
    [ -n "$must_watch" ] || stop_server
    exit
fi

# The server closes its listener up to a minute before it exits, so the watch runs concurrently.
stop_server &
stopping=$!
last_response=$SECONDS
while ((SECONDS - last_response < failover_seconds)); do
    has_stopped=true
    ! kill -0 $stopping 2>/dev/null || has_stopped=false
    if endpoint_responds; then
        last_response=$SECONDS
        [ $has_stopped = false ] || { wait $stopping; exit; }
    fi
    sleep 0.5
done

end_servers kube-apiserver 1
wait $stopping
restore_files
timeout 120 systemctl start kubelet || exit 1
echo "endpoint down"
