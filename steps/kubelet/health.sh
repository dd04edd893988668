# The state of kubelet's process.
property() { timeout 10 systemctl show --property="$1" --value kubelet.service; }
has_crashed() { [[ $(property NRestarts) == [1-9]* ]]; }
seconds_running() { ps -o etimes= -p "$(property MainPID)"; }
# It responds before it has checked its resource settings, and exits a moment later if they are wrong.
is_healthy() {
    curl --fail --silent --show-error --max-time 2 http://127.0.0.1:10248/healthz || return
    [ "$(seconds_running)" -ge 3 ] || { echo "it has only just started"; return 1; }
}
is_decided() { has_crashed || is_healthy; }
is_crash_looping() { has_crashed && [ "$(property ActiveState)" != inactive ] && ! is_healthy; }
# has_loaded FILE
has_loaded() { is_healthy && (($(date +%s) - $(seconds_running) >= $(stat -c %Z "$1"))); }
