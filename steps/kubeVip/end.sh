# Inputs: control_plane
# Includes: ../retry.sh

# Defines end_kube_vip, which takes this host out of the election for the API's VIP. kubelet must be stopped, and restarts kube-vip when
# it starts. A kube-vip that announces only Services keeps running. Needs retry.sh.
candidates() {
    local pid
    for pid in $(pgrep -x kube-vip); do
        [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ] || continue
        ! grep -qsziE "^($control_plane)(=(1|t|true))?\$" "/proc/$pid/environ" "/proc/$pid/cmdline" || echo "$pid"
    done
}

# end_with SIGNAL
end_with() {
    candidates | xargs -r kill "-$1" 2>/dev/null
    retry 5 0.1 has_no_candidate
}
has_no_candidate() { [ -z "$(candidates)" ]; }

end_kube_vip() { end_with TERM || end_with KILL || { echo "kube-vip still runs after SIGKILL" >&2; return 1; }; }
