import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { LabError } from "../errors";
import { finish, run } from "../process";
import { isInstalled } from "../programs";
import { stateDirectory } from "../settings";
import { ipv6Address, labNetwork, managementAddress } from "../topology";

/** Kernel settings the hosts need of the machine, as minimum values; eight kubelets watch many files. */
const kernelMinimums: Readonly<Record<string, number>> = {
    "net/ipv4/ip_forward": 1,
    "fs/inotify/max_user_instances": 8192,
    "fs/inotify/max_user_watches": 1_048_576,
};

const TABLE = "inet quorate-lab";

/** The machine forwards packets, and the hosts run third-party software: none of their packets, IPv4 or IPv6, may leave the bridge. */
const ISOLATION = `add table ${TABLE}
flush table ${TABLE}
add chain ${TABLE} forward { type filter hook forward priority filter; }
add rule ${TABLE} forward iifname "${labNetwork.bridge}" oifname != "${labNetwork.bridge}" drop
`;

/** With br_netfilter, packets between hosts pass iptables' FORWARD chain. An accept in another table would not override its policy. */
const BETWEEN_HOSTS = ["FORWARD", "-i", labNetwork.bridge, "-o", labNetwork.bridge, "-j", "ACCEPT"];

const IPTABLES = ["iptables", "ip6tables"];

const ownerMark = (): string => `quorate ${stateDirectory()}`;

/** Creates and isolates the hosts' bridge. Idempotent. @throws LabError when another lab owns it */
export async function ensureNetwork(): Promise<void> {
    await raiseKernelSettings();
    const { bridge, gateway, prefixLength } = labNetwork;
    const owner = await bridgeOwner();
    if (owner === undefined) {
        await run("ip", ["link", "add", bridge, "type", "bridge", "forward_delay", "0"]);
        await run("ip", ["link", "set", bridge, "alias", ownerMark()]);
    } else if (owner !== ownerMark()) {
        const use = owner ? `is in use by "${owner}"` : "was not created by this lab";
        throw new LabError(`network bridge ${bridge} ${use}; remove it (ip link del ${bridge}) or stop that lab first`);
    }
    await run("nft", [ISOLATION]);
    for (const program of IPTABLES) await acceptBetweenHosts(program);
    for (const address of [gateway, managementAddress(gateway)])
        await run("ip", ["address", "replace", `${address}/${prefixLength}`, "dev", bridge]);
    await addIpv6Gateway();
    await run("ip", ["link", "set", bridge, "up"]);
}

/** Unless the kernel lacks IPv6. The machine accepts no router advertisement from a host. */
async function addIpv6Gateway(): Promise<void> {
    const { bridge, gateway } = labNetwork;
    const settings = `/proc/sys/net/ipv6/conf/${bridge}`;
    if (!existsSync(settings)) return;
    for (const name of ["accept_ra", "disable_ipv6"]) await writeFile(`${settings}/${name}`, "0\n");
    await run("ip", ["address", "replace", `${ipv6Address(gateway)}/64`, "dev", bridge, "nodad"]);
}

/** Removes the bridge and its firewall rules, unless the bridge is not this lab's. */
export async function removeNetwork(): Promise<void> {
    const owner = await bridgeOwner();
    if (owner !== undefined && owner !== ownerMark()) return;
    await finish("ip", ["link", "del", labNetwork.bridge]);
    if (isInstalled("nft")) await finish("nft", [`delete table ${TABLE}`]);
    for (const program of IPTABLES.filter((name) => isInstalled(name)))
        await finish(program, ["--wait", "--delete", ...BETWEEN_HOSTS]);
}

/** Only where the policy is DROP, as Docker and ufw set it. */
async function acceptBetweenHosts(program: string): Promise<void> {
    if (!isInstalled(program)) return;
    const { stdout } = await finish(program, ["--wait", "--list-rules", "FORWARD"]);
    if (stdout.includes("-P FORWARD DROP") && !stdout.includes(`-A ${BETWEEN_HOSTS.join(" ")}`))
        await run(program, ["--wait", "--insert", ...BETWEEN_HOSTS]);
}

/** The name of a host's interface on the bridge. */
export function hostPort(host: string): string {
    return `vb-${host}`;
}

/** Connects a virtual machine's tap device to the bridge. systemd-nspawn does the equivalent for a container. */
export async function addTapPort(host: string): Promise<void> {
    await run("ip", ["tuntap", "add", hostPort(host), "mode", "tap"]);
    // A bridge takes the lowest MAC address of its ports, and a change would invalidate the hosts' ARP caches.
    await run("ip", ["link", "set", hostPort(host), "address", "fe:ff:ff:ff:ff:ff", "master", labNetwork.bridge, "up"]);
}

/** Disconnects a host's network without notifying its peers. */
export async function unplug(host: string): Promise<void> {
    await finish("ip", ["link", "set", hostPort(host), "down"]);
}

/** Removes what a dead host left on the bridge. */
export async function removeHostPort(host: string): Promise<void> {
    await finish("ip", ["link", "del", hostPort(host)]);
}

async function bridgeOwner(): Promise<string | undefined> {
    const shown = await finish("ip", ["-json", "link", "show", labNetwork.bridge]);
    if (shown.status !== 0) return undefined;
    const [link] = JSON.parse(shown.stdout) as { ifalias?: string }[];
    return link?.ifalias ?? "";
}

async function raiseKernelSettings(): Promise<void> {
    for (const [setting, minimum] of Object.entries(kernelMinimums)) {
        const file = `/proc/sys/${setting}`;
        if (Number(await readFile(file, "utf8")) < minimum) await writeFile(file, `${minimum}\n`);
    }
}
