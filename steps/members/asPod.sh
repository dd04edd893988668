# The etcd member of a control plane: a static pod, which kubelet starts while its manifest is there. Needs ownServers.sh, and to end it
# retry.sh and endServers.sh.
has_member() { [ -e "$manifest" ] || [ -e "$kept" ]; }
member_runs() { [ -n "$(own_servers etcd)" ]; }
may_start() { [ -e "$manifest" ]; }
forbid_start() { [ ! -e "$manifest" ] || mv "$manifest" "$kept"; }
allow_start() { [ ! -e "$kept" ] || mv "$kept" "$manifest"; }
# end_member SECONDS: its kubelet is stopped.
end_member() { end_servers etcd "$1"; }
# A kubelet that comes back starts it.
restart_member() { end_member "$1"; }
start_member() {
    timeout 120 systemctl stop "$kubelet_return.timer" 2>/dev/null
    timeout 120 systemctl start kubelet
}
# Its manifest says for ever how it began.
has_begun() { :; }
# follow_member SECONDS: what it says from now on; nothing when it does not run.
follow_member() {
    local said
    said=$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2>/dev/null | head -n 1)
    [ -z "$said" ] || timeout "$1" tail -n 0 -f "$said"
}
# Its flags, as text.
member_config() { cat "$kept" "$manifest" 2>/dev/null; }
