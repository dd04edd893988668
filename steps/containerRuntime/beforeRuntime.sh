# Inputs: default_binaries drop_ins proxy_file
# Includes: ../restartGate.sh
# Requires: ../steps.sh

# Runs before containerd's files are replaced. Needs steps.sh and restartGate.sh.
for binary in "${default_binaries[@]}"; do
    type -P -- "$binary" >/dev/null ||
        refuse "the default runtime needs $binary, without which no pod would start; install it, or remove containerd.defaultRuntime"
done

cgroup_v2=false
[ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ] && cgroup_v2=true
cgroup_driver_of() {
    printf '\n%s\n  SystemdCgroup = %s\n' "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.$1.options]" $cgroup_v2
}
# For the main file, from which NVIDIA's toolkit copies runc's options to its own runtimes.
# shellcheck disable=SC2034 # the step appends it to that file
runc_options=$(echo; cgroup_driver_of runc)

present_drop_ins=()
for file in /etc/containerd/conf.d/[45]0-quorate-*.toml; do [ ! -e "$file" ] || present_drop_ins+=("$file"); done
keep_previous containerd.service /etc/containerd/{config.toml,conf.d/10-host.toml} /etc/systemd/system/containerd.service \
    "$proxy_file" "${present_drop_ins[@]}" "${drop_ins[@]}"
