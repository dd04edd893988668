import type { ClusterLab } from "../clusterLab";

const GROUP_SYSTEM_PROCESSES = `cd /sys/fs/cgroup/cpu 2>/dev/null || exit 0
mkdir -p system
for pid in $(cat cgroup.procs); do echo "$pid" > system/cgroup.procs; done 2>/dev/null
grep -qx 1 system/cgroup.procs`;

/**
 * On cgroup v1, a lab host's systemd creates no CPU cgroups, so every process of an SSH session competes with all pods together.
 * This puts everything but the pods into one cgroup, as a real host's system.slice does. It lasts until the host restarts.
 */
export async function groupSystemProcesses(lab: ClusterLab, hosts: readonly string[]): Promise<void> {
    for (const host of hosts) await lab.on(host, GROUP_SYSTEM_PROCESSES);
}
