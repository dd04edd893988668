# Inputs: units

# Prints `certificate KIND PATH BASE64` for each certificate file or kubeconfig that kubelet, a static pod or an etcd unit reads at its
# start. KIND is `ca` or `own`. A running process keeps its connections after an expiry, so only a restart would show it. Prints no key.
startup_settings() {
    local unit file
    if [[ " ${units[*]} " == *" kubelet "* ]]; then
        echo /etc/kubernetes/kubelet.conf
        cat /etc/kubernetes/kubelet.conf /etc/kubernetes/manifests/*
    fi
    for unit in "${units[@]}"; do
        [[ $unit == *etcd* ]] || continue
        timeout 10 systemctl show --property=ExecStart,Environment "$unit"
        timeout 10 systemctl show --property=EnvironmentFiles --value "$unit" | while read -r file _; do cat "$file" && echo; done
    done
}

flags='cert-?file|certificate|CERT_FILE|etcd-cafile|(client|trusted)-ca-file|CA_FILE'
while IFS= read -r setting; do
    file=/${setting#*/} kind=own
    [[ ! ${setting%%/*} =~ ca-?file|CA_FILE ]] || kind=ca
    [ -f "$file" ] || continue
    public=$(sed -n 's/^ *client-certificate-data: *//p' "$file" | head -n 1 | tr -d "\"' \r")
    [ -n "$public" ] || public=$(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$file" | base64 -w0)
    [ -z "$public" ] || echo "certificate $kind $file $public"
done < <(startup_settings 2>/dev/null | grep -v '^ *#' | grep -oE "($flags)[=: ] *[\"']?/[^ \"';]+|"/etc/kubernetes/'[a-z-]+\.conf' | sort -u)
