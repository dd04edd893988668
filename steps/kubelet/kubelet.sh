# Has the kubelet of a node take over its times. Its containers go on. Needs steps.sh.
is_well() { curl --fail --silent --show-error --max-time 2 http://127.0.0.1:10248/healthz; }

if is_changed "$folder/" || is_changed "$drop_in_folder/"; then
    limited 60 systemctl daemon-reload
    # One that has not joined yet reads them when it does, and one that somebody has stopped when it is started.
    if [ -e /etc/kubernetes/kubelet.conf ] && limited 60 systemctl is-active --quiet kubelet.service; then
        changed "kubelet.service restart"
        limited 180 systemctl restart kubelet.service
        wait_for 60 "kubelet to be healthy" is_well
    fi
fi
