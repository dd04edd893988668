import { createHash } from "node:crypto";
import { readFileSync, readlinkSync } from "node:fs";
import { hostname, networkInterfaces } from "node:os";
import { attempt } from "../../model/attempt";

/** The initial PID namespace, used outside containers (linux/include/uapi/linux/nsfs.h, PID_NS_INIT_INO). */
const INITIAL_PID_NAMESPACE = "pid:[4026531836]";
const BOOT_ID = readOrEmpty("/proc/sys/kernel/random/boot_id");

/** Whether a reboot of the host with this boot ID would stop this process, also one in a pod or another container there. */
export function isOwnMachine(bootId: string | undefined): boolean {
    return BOOT_ID !== "" && bootId === BOOT_ID.trim();
}

/** Why the host that runs quorate is skipped, and how to maintain it. */
export function ownMachineAdvice(host: string, command = "reboot"): string {
    return `quorate runs on it; run \`quorate ${command} ${host}\` from another machine`;
}

/**
 * Identifies this machine as `HOSTNAME/HASH`. To decide that a lock holder's process is dead, quorate must be sure that
 * it ran on this machine, and many machines are called `localhost`, `runner` or `MacBook-Pro.local`.
 */
export function machineName(identifiers = machineIdentifiers()): string {
    return `${hostname()}/${createHash("sha256").update(identifiers.join(" ")).digest("hex").slice(0, 8)}`;
}

/** Stable across reboots, except in containers: each has its own PID namespace, and most share one machine ID. */
function machineIdentifiers(): readonly string[] {
    if (process.platform !== "linux") return [networkInterfaces()["en0"]?.[0]?.mac ?? ""];
    const pidNamespace = readlinkSync("/proc/self/ns/pid");
    const machineId = pidNamespace === INITIAL_PID_NAMESPACE ? readOrEmpty("/etc/machine-id") : "";
    return [pidNamespace, machineId || BOOT_ID];
}

function readOrEmpty(path: string): string {
    return attempt(() => readFileSync(path, "utf8")) ?? "";
}
