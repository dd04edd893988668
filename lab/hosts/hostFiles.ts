import { createHash } from "node:crypto";
import { chmod, copyFile, mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { runInRoot } from "../process";
import { labProfile } from "../profiles";
import { hostnameOf, ipv6Address, type LabHost, labNetwork, managementAddress } from "../topology";
import type { HostFolders } from "./folders";
import { authorizedKey, hostKeyPath } from "./keys";
import { traitFiles, traitScript } from "./traits";

/**
 * On cgroup v1, a container's systemd creates no CPU cgroups, so each process of an SSH session would compete with all of the
 * host's pods together. Early in each boot, this moves all processes into one cgroup, like a real host's system.slice. On
 * cgroup v2, it fails without an effect.
 */
const GROUP_SYSTEM_PROCESSES = `[Service]
ExecStart=-/bin/sh -c 'exec 2>/dev/null; cd /sys/fs/cgroup/cpu && mkdir -p system && for pid in 1 $$(cat cgroup.procs); do echo $$pid >system/cgroup.procs; done'
`;

/** The files that make a copy of the image one particular host, by path. */
export function renderHostFiles(host: LabHost, authorizedKeys: string): Readonly<Record<string, string>> {
    return {
        "etc/hostname": `${hostnameOf(host)}\n`,
        "etc/hosts": renderHosts(host),
        // Without a machine ID, systemd would treat each boot as the first, and enable every installed service.
        "etc/machine-id": `${createHash("sha256").update(`quorate lab ${host.name}`).digest("hex").slice(0, 32)}\n`,
        "etc/systemd/network/10-host0.network": renderNetwork(host),
        "etc/systemd/system/writable-kernel.service.d/system-cgroup.conf": GROUP_SYSTEM_PROCESSES,
        "root/.ssh/authorized_keys": `${authorizedKeys}\n`,
    };
}

/** Neither the host's declared name nor any other host's name resolves. */
function renderHosts(host: LabHost): string {
    return `127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n127.0.1.1 ${hostnameOf(host)}\n`;
}

/** A virtual machine's interface has a name from udev, such as ens3. */
function renderNetwork({ address }: LabHost): string {
    const { hostInterface, prefixLength, gateway } = labNetwork;
    return `[Match]
Name=${hostInterface} en*

[Network]
Address=${address}/${prefixLength}
Gateway=${gateway}
LinkLocalAddressing=no
IPv6AcceptRA=no
`;
}

/** Without duplicate address detection, which would delay each boot. */
function ipv6Files({ address }: LabHost): Readonly<Record<string, string>> {
    return {
        "etc/systemd/network/10-host0.network.d/ipv6.conf": `[Network]
Address=${ipv6Address(address)}/64
Gateway=${ipv6Address(labNetwork.gateway)}
LinkLocalAddressing=ipv6
IPv6DuplicateAddressDetection=0
`,
    };
}

/** sshd exits if it starts before the address is there, so it is restarted until it can listen. */
function managementFiles(host: LabHost): Readonly<Record<string, string>> {
    const address = managementAddress(host.address);
    return {
        "etc/systemd/network/10-host0.network.d/management.conf": `[Network]\nAddress=${address}/${labNetwork.prefixLength}\n`,
        "etc/ssh/sshd_config.d/08-management.conf": `ListenAddress ${address}\n`,
        "etc/systemd/system/ssh.service.d/management.conf":
            "[Unit]\nStartLimitIntervalSec=0\n[Service]\nRestart=on-failure\nRestartPreventExitStatus=\nRestartSec=1\n",
    };
}

/** Writes those files into the host's file system, with its SSH host key and the files of its traits. */
export async function writeHostFiles(host: LabHost, folders: HostFolders, traits: readonly string[]): Promise<void> {
    const key = await authorizedKey();
    const files = {
        ...renderHostFiles(host, key),
        ...((await labProfile()).dualStack && ipv6Files(host)),
        ...traitFiles(traits, key),
        ...(traits.includes("management") && managementFiles(host)),
    };
    for (const [file, content] of Object.entries(files)) {
        const target = path.join(folders.root, file);
        await mkdir(path.dirname(target), { recursive: true, mode: file.startsWith("root/") ? 0o700 : 0o755 });
        await writeFile(target, content);
    }
    const script = traitScript(traits);
    if (script !== "") await runInRoot(folders.root, ["sh", "-c", script]);
    const ownKey = path.join(folders.root, "etc/ssh/ssh_host_ed25519_key");
    await copyFile(hostKeyPath(host.name), ownKey);
    await chmod(ownKey, 0o600);
    await copyFile(`${hostKeyPath(host.name)}.pub`, `${ownKey}.pub`);
}
