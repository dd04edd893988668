import { type AutomaticReboot, UPDATE_PROGRAMS } from "../../ports/hosts";
import { linesOf } from "./releaseOutput";

/** Reads the output of `automatic_reboots`, and ignores other lines. */
export function parseAutomaticReboots(output: string): AutomaticReboot[] {
    return [
        ...linesOf(output, "scheduled").flatMap(scheduled),
        ...UPDATE_PROGRAMS.flatMap((program) =>
            linesOf(output, `enabled ${program}`).map((file) => ({ kind: "enabled", program, file }) as const),
        ),
        ...linesOf(output, "unreadable").map(() => ({ kind: "unreadable", program: "unattended-upgrades" }) as const),
    ];
}

function scheduled(line: string): AutomaticReboot[] {
    const [mode = "", microseconds = ""] = line.split(" ");
    // `shutdown -k` only sends messages.
    if (mode.startsWith("dry-")) return [];
    const at = new Date(parseInt(microseconds) / 1000);
    const action = /reboot|kexec/.test(mode) ? "reboot" : "shutdown";
    return [{ kind: "scheduled", action, at: Number.isNaN(at.getTime()) ? undefined : at }];
}
