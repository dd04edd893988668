import { createHash } from "node:crypto";
import { readFileSync, readlinkSync } from "node:fs";
import { hostname, networkInterfaces } from "node:os";

/** Where processes have their ids from, outside of containers (linux/include/uapi/linux/nsfs.h, PID_NS_INIT_INO). */
const FIRST_PROCESS_IDS = "pid:[4026531836]";
const BOOT_ID = readOrNothing("/proc/sys/kernel/random/boot_id");

/** Whether a reboot of the host with this boot ID would stop this process, also one in a pod or another container there. */
export function isOwnMachine(bootId: string | undefined): boolean {
    return BOOT_ID !== "" && bootId === BOOT_ID.trim();
}

/** Why that host is left out, and how to finish it. */
export function ownMachineAdvice(host: string, command = "reboot"): string {
    return `quorate runs on it; run \`quorate ${command} ${host}\` from another machine`;
}

/**
 * This machine in one word: its name, and what tells it from others of that name. Whoever looks whether a process is dead must know
 * that it was one of this machine, and many are called `localhost`, `runner` or `MacBook-Pro.local`.
 */
export function machineName(marks = ownMarks()): string {
    return `${hostname()}/${createHash("sha256").update(marks.join(" ")).digest("hex").slice(0, 8)}`;
}

/** The same after a reboot, but for containers: each has process ids of its own, and most have the same machine id. */
function ownMarks(): readonly string[] {
    if (process.platform !== "linux") return [networkInterfaces()["en0"]?.[0]?.mac ?? ""];
    const processIds = readlinkSync("/proc/self/ns/pid");
    const machineId = processIds === FIRST_PROCESS_IDS ? readOrNothing("/etc/machine-id") : "";
    return [processIds, machineId || BOOT_ID];
}

function readOrNothing(path: string): string {
    try {
        return readFileSync(path, "utf8");
    } catch {
        return "";
    }
}
