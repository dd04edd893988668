import { redactLines } from "../base/redact";
import type { Diagnosis } from "./diagnosis";
import type { Examination } from "./examination";

/** A warning for each host whose previous boot has recently ended without a shutdown, with the end of its kernel log. Pure. */
export function previousBootWarnings({ hosts }: Pick<Examination, "hosts">): Diagnosis[] {
    return Object.entries(hosts).flatMap(([name, state]) => {
        const [bootedAt] = typeof state === "string" ? [] : (state.lines["abrupt-boot"] ?? []);
        if (typeof state === "string" || bootedAt === undefined) return [];
        const log = redactLines(state.lines["previous-kernel"] ?? []);
        const hasPanicked = log.some((line) => line.includes("Kernel panic"));
        return {
            subject: `host ${name}`,
            rule: "previous-boot",
            cause: `its previous boot ended ${hasPanicked ? "with a kernel panic" : "without a shutdown"}`,
            evidence: [`it has been up since ${bootedAt}`],
            ...(log.length > 0 && { log }),
            next: `on ${name}, run \`journalctl --boot=-1 --lines 100\`, and read the event log of its BMC`,
            affects: [],
        };
    });
}
