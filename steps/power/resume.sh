# Inputs: kubelet_return starts_kubelet stop_unit

# While kubelet delays a shutdown to stop its pods, only logind knows of it.
preparing=$(timeout 5 busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager PreparingForShutdown 2>/dev/null)
if [ "$preparing" = "b true" ] || [ "$(timeout 5 systemctl is-system-running)" = stopping ]; then
    echo "it is shutting down" >&2
    exit 1
fi
[ "$starts_kubelet" = true ] || exit 0
timeout 10 systemctl stop "$stop_unit.service" 2>/dev/null
timeout 10 systemctl start --no-block kubelet || exit 1
timeout 10 systemctl stop "$kubelet_return.timer" 2>/dev/null || true
