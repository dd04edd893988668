# Starts containerd as this host needs it and makes sure the images are there. Needs steps.sh.
capable() { # capable BIT: whether root holds a capability here
    (((16#$(sed -n 's/^CapEff:\t*//p' /proc/self/status) >> $1) & 1))
}

cgroup_v2=false
[ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ] && cgroup_v2=true
# CAP_SYS_RESOURCE is bit 24; without it nothing may lower oom_score_adj, and no sandbox would start.
keep_oom_score=true
capable 24 && keep_oom_score=false

put_file 0644 /etc/containerd/conf.d/10-host.toml <<CONF
version = 3

[plugins.'io.containerd.cri.v1.runtime']
  restrict_oom_score_adj = $keep_oom_score

[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
  SystemdCgroup = $cgroup_v2
CONF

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
# A restarted containerd leaves its containers running. Its unit and the drop-in with the proxy begin alike.
restart=
if is_changed /etc/containerd/ || is_changed /etc/systemd/system/containerd.service; then restart=restart; fi
ensure_service containerd.service "$restart"
limited 60 systemctl is-enabled --quiet kubelet.service 2>/dev/null || limited 60 systemctl enable --quiet kubelet.service
declares unit kubelet.service
# Without it, a worker's kubelet logs an error every second.
mkdir -p /etc/kubernetes/manifests
for unit in "${units[@]}"; do ensure_service "$unit"; done
if is_changed /usr/local/lib/quorate/cni && [ -e /run/flannel/subnet.env ]; then limited 60 systemctl restart quorate-cni.service; fi
wait_for 120 "containerd to respond" ctr version

# has_image REFERENCE [DIGEST]: whether it is here, as this and nothing else.
has_image() {
    limited 60 ctr -n k8s.io images ls "name==$1" | awk -v reference="$1" -v digest="${2:-}" \
        'NR > 1 && $1 == reference && (digest == "" || $3 == digest) { found = 1 } END { exit !found }'
}

import_image() { # import_image NAME REFERENCE
    local archive=$bundle/images/$1.tar expected
    expected=$(awk -v path="images/$1.tar" '$2 == path { print $1 }' "$bundle/SHA256SUMS")
    [ -n "$expected" ] || refuse "$bundle has no images/$1.tar; build the bundle for this configuration with quorate bundle create"
    [ "$(sha256sum <"$archive" | cut -d' ' -f1)" = "$expected" ] ||
        refuse "$archive does not have the sha256 that SHA256SUMS says; copy the bundle again"
    limited 900 ctr -n k8s.io images import --snapshotter overlayfs "$archive"
    has_image "$2" || refuse "$archive does not contain $2; build the bundle for the configured versions"
}

# source_of REFERENCE DIGEST: by digest, which containerd checks.
source_of() {
    local repository=${1%:*} source
    source=${registry:+$registry/${repository#*/}}
    printf '%s' "${source:-$repository}@$2"
}
pull() {
    local transient=' (408|429|5[0-9][0-9]) [A-Z]|toomanyrequests|timeout|EOF|connection (reset|refused)|stream error|short read|server misbehaving'
    with_backoff "$transient" limited 1800 ctr -n k8s.io images pull --hosts-dir "$hosts_directory" --snapshotter overlayfs "$1"
}

# pull_image REFERENCE DIGEST: it then gets the name that manifests use.
pull_image() {
    local source
    source=$(source_of "$@")
    pull "$source"
    limited 60 ctr -n k8s.io images tag --force "$source" "$1"
    has_image "$1" "$2" || refuse "$source was pulled, but $1 is another image; see: ctr -n k8s.io images ls name==$1"
}

# is_offered NAME REFERENCE DIGEST: whether the bundle or the mirror has it.
is_offered() {
    local said
    if [ -n "$bundle" ]; then
        grep -q " images/$1.tar$" "$bundle/SHA256SUMS"
    else
        # Any other failure is that of the pull that follows.
        said=$(pull "$(source_of "$2" "$3")" 2>&1) || [[ $said != *": not found" ]]
    fi
}

# pin REFERENCE: keeps kubelet from deleting it when the disk is full and nobody uses it; a bundle's cannot be had again, and a
# staged release's must be there for the upgrade.
pin() {
    limited 60 ctr -n k8s.io images ls "name==$1" | grep -qF "$pinned" ||
        limited 60 ctr -n k8s.io images label "$1" "$pinned" >/dev/null
}
pinned=io.cri-containerd.pinned=pinned

for item in "${images[@]}"; do
    read -r name reference digest <<<"$item"
    if ! has_image "$reference" "$digest"; then
        # The add-ons' step reports it.
        [[ " ${optional_images[*]} " != *" $name "* ]] || is_offered "$name" "$reference" "$digest" || continue
        changed "image $reference"
        if [ -n "$bundle" ]; then import_image "$name" "$reference"; else pull_image "$reference" "$digest"; fi
    fi
    pin "$reference"
done
