import { type LabHost, labNetwork } from "../topology";
import type { HostFolders } from "./folders";
import { type Accelerator, qemuCommand } from "./qemu";

/** The boot settings that depend on the machine. */
export interface BootSettings {
    readonly cgroupVersion: 1 | 2;
    /** The host's own control group in every hierarchy. */
    readonly cgroups: readonly string[];
    /** `uname -r`, when the machine shows its kernel's configuration; kubeadm reads it. */
    readonly kernelWithConfig?: string | undefined;
    /** Set if the host is a virtual machine. */
    readonly accelerator?: Accelerator | undefined;
    /** In place of {@link timerSlackNs}. */
    readonly timerSlackNs?: number | undefined;
}

/** systemd-nspawn's exit status when the host has asked for a reboot. */
const rebootStatus = 133;

/**
 * How late a host's timers may fire, so that the kernel can coalesce them (prctl(2), PR_SET_TIMERSLACK; children
 * inherit it). With the default of 50 µs, the Go runtime's short sleeps in hundreds of processes use nearly half of an
 * idle lab's CPU time.
 */
export const timerSlackNs = 4_000_000;

/** Arguments of systemd-nspawn that make a host as close to a machine as the kernel's namespaces allow. */
export function nspawnArguments(host: LabHost, folders: HostFolders, settings: BootSettings): string[] {
    const { data } = folders;
    const binds = Object.entries(data).map(([name, folder]) => `--bind=${folder}:/var/lib/${name}`);
    const config = settings.kernelWithConfig;
    return [
        ...["--quiet", "--boot", "--register=no", "--keep-unit", "--console=read-only"],
        ...[`--directory=${folders.root}`, `--machine=${host.name}`, `--network-bridge=${labNetwork.bridge}`],
        ...["--capability=all", "--private-users=no", "--system-call-filter=@keyring bpf perf_event_open"],
        ...["--resolv-conf=off", "--timezone=off", "--link-journal=no", "--bind=/dev/kmsg"],
        ...binds,
        ...(config ? [`--bind-ro=/proc/config.gz:/boot/config-${config}`] : []),
        ...(settings.cgroupVersion === 1 ? legacyInitArguments : []),
    ];
}

/** systemd needs both settings to accept cgroup v1. */
const legacyInitArguments = ["SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1", "systemd.unified_cgroup_hierarchy=0"];

/**
 * The script that keeps one host running: it enters the host's cgroups, and restarts the host at each reboot. It first
 * removes the last boot's cgroups, because kubelet would spend 3 s on each dead container (TRAPS 67).
 */
export function renderSupervisor(host: LabHost, folders: HostFolders, settings: BootSettings): string {
    const legacy = settings.cgroupVersion === 1;
    const start = legacy ? ["env", "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=0"] : [...enterUnifiedGroup, ...settings.cgroups];
    const boot = settings.accelerator
        ? qemuCommand(host, folders, settings.accelerator)
        : ["systemd-nspawn", ...nspawnArguments(host, folders, settings)];
    const command = [...start, ...boot];
    return `#!/bin/sh
# Keeps lab host ${host.name} running. Removed by: npm run lab -- down
groups="${settings.cgroups.join(" ")}"
${legacy ? enterLegacyGroups : prepareUnifiedGroup}
echo $$ > ${quote(folders.supervisorPid)}
echo ${settings.timerSlackNs ?? timerSlackNs} > /proc/self/timerslack_ns
while :; do
    for attempt in 1 2 3 4 5 6 7 8 9 10; do
        left=$(for group in $groups; do
            find "$group" -mindepth 1 -depth -type d ! -path "*/supervisor" -exec rmdir {} \\; 2>/dev/null
            find "$group" -mindepth 1 -type d ! -path "*/supervisor"
        done)
        [ -n "$left" ] || break
        sleep 0.2
    done
    [ -z "$left" ] || echo "lab: control groups of ${host.name}'s last boot are still there: $left" >>${quote(folders.consoleLog)}
    ${command.map(quote).join(" \\\n        ")} \\
        </dev/null >>${quote(folders.consoleLog)} 2>&1
    status=$?
    echo "lab: ${host.name} ended with status $status" >>${quote(folders.consoleLog)}
    [ $status -eq ${rebootStatus} ] || break
done
rm -f ${quote(folders.supervisorPid)}
`;
}

const enterLegacyGroups = `for group in $groups; do echo $$ > "$group/cgroup.procs"; done`;

/** cgroup v2 allows processes only in leaves, so this script and each boot of the host get their own. */
const prepareUnifiedGroup = `mkdir -p "$groups/supervisor"
echo $$ > "$groups/supervisor/cgroup.procs"
for controller in cpu cpuset io memory pids; do echo "+$controller" > "$groups/cgroup.subtree_control"; done`;

const enterUnifiedGroup = ["sh", "-c", 'mkdir "$0/boot" && echo $$ > "$0/boot/cgroup.procs" && exec "$@"'];

function quote(word: string): string {
    return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
