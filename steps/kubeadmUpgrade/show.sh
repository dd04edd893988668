# Includes: ../manifests/copies.sh

# Prints a node's manifests and kubelet configuration, which may contain secrets, and changes nothing. Needs copies.sh.
set -euo pipefail
for file in /etc/kubernetes/manifests/{etcd,kube-apiserver,kube-controller-manager,kube-scheduler}.yaml /var/lib/kubelet/config.yaml; do
    [ ! -e "$file" ] || echo "file ${file##*/} $(base64 -w0 "$file")"
done
manifest_copies | sed 's/^/copy /'
sed -n 's/^ *server: */server /p' /etc/kubernetes/kubelet.conf
echo "kubeadm $(timeout 60 kubeadm version -o short)"
if [ "$(stat -f -c %T /sys/fs/cgroup)" != cgroup2fs ]; then
    # kubelet's own view includes its flags and drop-in files.
    pid=$(timeout 10 systemctl show --property=MainPID --value kubelet)
    flags=$(tr '\0' ' ' <"/proc/$pid/cmdline") || flags=
    drop_ins=$(sed -n 's/.*--config-dir[= ]\([^ ]*\).*/\1/p' <<<"$flags")
    [[ $flags == *--fail-cgroupv1=false* ]] ||
        grep -rqsE '^[^#]*failCgroupV1"?: *false' /var/lib/kubelet/config.yaml ${drop_ins:+"$drop_ins"} || echo "cgroup v1"
fi
