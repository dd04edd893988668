import { shortList } from "../base/shortList";
import { automaticReboots } from "../checks/automaticReboots";
import type { ReportedFinding } from "../report/statusShape";
import { type Diagnosis, fromStatus } from "./diagnosis";

/** The warnings of `quorate status` about hosts that reboot themselves; one for all hosts with the same cause and fix. */
export function automaticRebootWarnings(status: readonly ReportedFinding[]): Diagnosis[] {
    const findings = status.filter(({ check }) => check === automaticReboots.name);
    return [...Map.groupBy(findings, ({ found, next }) => `${found} ${next}`).values()].flatMap((same) =>
        same.slice(0, 1).map((first) => ({
            ...fromStatus(first),
            subject: `${same.length === 1 ? "host" : "hosts"} ${shortList(same.map(({ subject }) => subject))}`,
        })),
    );
}
