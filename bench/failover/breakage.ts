import type { HostImage } from "../../lab/image/hostImage";
import { powerOff, powerOn } from "../../lab/hosts";
import { letCommandsStart } from "../../lab/process";
import { inventoryHost } from "../../maintenance/adapters/ssh/inventoryHost";
import { execOk } from "../../maintenance/adapters/ssh/remote";
import type { LabCluster } from "../reboot/labCluster";
import type { Failure, HostFault } from "./failures";

/** A failure of one host, to be begun and ended. */
export interface Breakage {
    begin(): Promise<void>;
    /** Puts right whatever has begun; may be called again when it fails, and after an interruption. */
    end(): Promise<void>;
}

/** @param image what the lab's hosts run on */
export function breakageOf(
    { fault }: Failure,
    host: string,
    { inventory, remote }: Pick<LabCluster, "inventory" | "remote">,
    image: HostImage,
): Breakage {
    if (fault === "power loss") return powerLoss(host, image);
    const commands = fault(inventory.loadBalancers[0]?.kind ?? "");
    const run = async (command: string, what: string): Promise<void> => {
        await execOk(remote, inventoryHost(inventory, host), command, { what });
    };
    return {
        begin: () => run(beginCommand(commands), "breaking it"),
        end: () => run(endCommand(commands), "putting it right"),
    };
}

function powerLoss(host: string, image: HostImage): Breakage {
    return {
        begin: () => powerOff(host),
        async end() {
            letCommandsStart();
            // An interruption may have come between its cable and its processes.
            await powerOff(host);
            await powerOn(host, image);
        },
    };
}

const UNIT = "bench-failover";
/** Longer than any failure is meant to last. */
const LONGEST_SECONDS = 60;

/** A failure ends by itself, also when the program that caused it is dead: its end is planned first. */
export function beginCommand({ begin, end }: HostFault): string {
    if (end === undefined) return begin;
    const timer = `--unit=${UNIT} --on-active=${LONGEST_SECONDS} --timer-property=AccuracySec=1s`;
    return `systemd-run --quiet --collect ${timer} /bin/sh -c '${end}' && ${begin}`;
}

export function endCommand({ end }: HostFault): string {
    if (end === undefined) return "true";
    return `${end} && { systemctl stop ${UNIT}.timer 2>/dev/null || true; }`;
}
