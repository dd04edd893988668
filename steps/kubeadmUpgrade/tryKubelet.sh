# Inputs: arguments kubeadm kubelet stop_word
# Includes: ../reboot/unitCommand.sh kubeletFlags.sh

# Starts $kubelet with the arguments that systemd would pass next, and changes nothing. Prints `trial STATUS OUTPUT`, and
# `source CONTENT PATH` for each file with settings; both in base64. Needs unitCommand.sh and kubeletFlags.sh.
work=$(mktemp -d /run/quorate-kubelet.XXXXXX) || exit
trap 'rm -rf "$work"' EXIT
properties=$(timeout 10 systemctl show kubelet.service \
    --property=MainPID,ExecStart,Environment,EnvironmentFiles,WorkingDirectory,FragmentPath,DropInPaths) || exit
flags=/var/lib/kubelet/kubeadm-flags.env
cp $flags "$work/flags" || exit

# kubelet has no test mode. It validates its settings and queries the container runtime before it needs its root directory, without
# which it cannot touch a pod. It gets no network, no way to rewrite its kubeconfig, and not the lock of the running kubelet. With
# private mounts, it would keep a volume mounted that the node is about to detach.
try_kubelet() (
    [[ $(property ExecStart) =~ path=[^\ ]*/kubelet\  ]] || { echo "its unit starts it through another program"; exit 125; }
    properties=${properties/"EnvironmentFiles=$flags "/"EnvironmentFiles=$work/flags "}
    load_unit || exit
    overrides=("--cert-dir=$work/pki" "--root-dir=/dev/null/$stop_word")
    [[ ${arguments[*]} != *--lock-file* ]] || overrides+=("--lock-file=$work/lock")
    timeout --kill-after=5 90 unshare --net --mount --propagation slave \
        sh -c 'mount --rbind -o ro /etc/kubernetes /etc/kubernetes && exec "$@"' - \
        "$kubelet" "${arguments[@]}" "${overrides[@]}" 2>&1 </dev/null
)

# kubeadm_removes NAME: whether the upgrade will delete this flag. If so, it is deleted from the copy.
kubeadm_removes() {
    local before planned
    before=$(<"$work/flags")
    planned=$(KUBEADM_UPGRADE_DRYRUN_DIR=$work timeout 180 "$kubeadm" upgrade node phase post-upgrade --dry-run 2>/dev/null)
    grep -q "kubelet flags.*[[ ]$1[] ]" <<<"$planned" && remove_flag "$work/flags" "--$1" && [ "$(<"$work/flags")" != "$before" ]
}

while :; do
    output=$(try_kubelet)
    status=$?
    if [[ ! $output =~ unknown\ flag:\ --([a-z0-9_-]+) ]] || ! kubeadm_removes "${BASH_REMATCH[1]}"; then break; fi
done
echo "trial $status $(base64 -w0 <<<"$output")"

setting_files() (
    property EnvironmentFiles | cut -d ' ' -f 1
    words "$(property FragmentPath) $(property DropInPaths)"
    load_unit || exit
    [[ ! " ${arguments[*]}" =~ .*\ --config[=\ ]([^ ]+) ]] || echo "${BASH_REMATCH[1]}"
    [[ ! " ${arguments[*]}" =~ .*\ --config-dir[=\ ]([^ ]+) ]] || find "${BASH_REMATCH[1]}" -name '*.conf'
)
setting_files | while read -r file; do
    [ ! -s "$file" ] || echo "source $(base64 -w0 "$file") $file"
done
