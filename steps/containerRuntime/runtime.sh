# Starts containerd as this host needs it, and restarts it for a change. Needs steps.sh, restartGate.sh and beforeRuntime.sh.
capable() { # capable BIT: whether root holds a capability here
    (((16#$(sed -n 's/^CapEff:\t*//p' /proc/self/status) >> $1) & 1))
}

# CAP_SYS_RESOURCE is bit 24; without it nothing may lower oom_score_adj, and no sandbox would start.
keep_oom_score=true
capable 24 && keep_oom_score=false

# kubelet's cgroup driver holds for every runtime that runc's shim starts.
cgroup_options=$(for runtime in runc "${runc_runtimes[@]}"; do cgroup_driver_of "$runtime"; done)
put_file 0644 /etc/containerd/conf.d/10-host.toml <<CONF
version = 3

[plugins.'io.containerd.cri.v1.runtime']
  restrict_oom_score_adj = $keep_oom_score
$cgroup_options
CONF

for file in "${present_drop_ins[@]}"; do
    [[ " ${drop_ins[*]} " != *" $file "* ]] || continue
    remove_file "$file"
done

if [ -z "${proxy[*]}" ] && [ -e "$proxy_file" ]; then
    changed "$proxy_file"
    rm "$proxy_file"
fi

# Without registries, their own step no longer exists.
[ "$has_registries" = true ] || remove_registries ""

if is_changed /etc/systemd/system/; then limited 60 systemctl daemon-reload; fi
if is_changed /etc/systemd/logind.conf.d/ && limited 60 systemctl is-active --quiet systemd-logind.service; then
    limited 60 systemctl kill --signal=HUP systemd-logind.service
fi

# containerd also runs when its CRI plugin has rejected the configuration.
serves_cri() {
    local plugins
    local -x CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=1
    plugins=$(timeout 10 ctr plugins ls 'type==io.containerd.grpc.v1,id==cri') || return
    ! grep -qE ' ok *$' <<<"$plugins" || return 0
    echo "its CRI plugin is not running: $(timeout 10 ctr plugins ls --detailed 'type~=cri' 'id==cri' | sed -n 's/^[[:space:]]*Message:[[:space:]]*//p' | head -n 1)"
    return 1
}

# Its unit and the drop-in with the proxy begin alike. The step `registries` leaves the restart to this one, and containerd creates
# its socket when it starts.
needs_restart() {
    is_changed /etc/containerd/conf.d/ || is_changed /etc/containerd/config.toml || is_changed /etc/systemd/system/containerd.service ||
        is_pending "containerd.service restart" ||
        [[ $loads_registries == true && /etc/containerd/conf.d/20-registries.toml -nt /run/containerd/containerd.sock ]]
}

if needs_restart && was_running containerd.service; then
    # This includes drop-ins of other software, which no rollback would repair.
    said=$(timeout 60 containerd --config /etc/containerd/config.toml config dump 2>&1 >/dev/null) ||
        refuse_restart containerd.service "it rejects the configuration: $(tail -n 2 <<<"$said" | cut -c1-600)"
    # Its containers keep running. kubelet checks the runtime every 5 s, and reports it with its next status.
    restart_safely containerd.service serves_cri $((status_seconds + 8))
fi
drop_previous
if ! limited 60 systemctl is-active --quiet containerd.service; then
    changed "containerd.service started"
    restart_with containerd.service serves_cri || refuse "containerd does not work; correct the configuration and run pulumi up again. Cause: $why"
fi
ensure_service containerd.service
limited 60 systemctl is-enabled --quiet kubelet.service 2>/dev/null || limited 60 systemctl enable --quiet kubelet.service
declares unit kubelet.service
# Without it, a worker's kubelet logs an error every second.
mkdir -p /etc/kubernetes/manifests
for unit in "${units[@]}"; do ensure_service "$unit"; done
if is_changed /usr/local/lib/quorate/cni && [ -e /run/flannel/subnet.env ]; then limited 60 systemctl restart quorate-cni.service; fi
wait_for 120 "containerd to respond" serves_cri
