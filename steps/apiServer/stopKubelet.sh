# Inputs: kubelet_return return_seconds start_unit

# Stops kubelet, and sets a timer that starts it again. Containers keep running.
timeout 120 systemctl stop "$start_unit.service" 2>/dev/null
timeout 120 systemctl stop "$kubelet_return.timer" 2>/dev/null
systemd-run --quiet --collect --unit="$kubelet_return" --on-active="$return_seconds" --timer-property=AccuracySec=1s systemctl start kubelet || exit 1
timeout 120 systemctl stop kubelet || exit 1
