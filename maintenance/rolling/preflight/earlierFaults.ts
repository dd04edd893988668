import { Duration } from "../../../model/duration";
import { shortList } from "../../base/shortList";
import { untilOrLast } from "../../base/until";
import { blocker } from "../../base/check";
import { plannedHosts, plannedNodes } from "../../engine/plan";
import { remainingFaults } from "../../checks/facts/disruption/remainingFaults";
import type { PlannedRun, PreflightCheck } from "./check";

/** How long pods that are starting get to become ready. */
const SETTLING = Duration.seconds(30);

/** What an earlier run has broken has recovered, or the operator has accepted it. Otherwise it would enter the new run's baseline. */
export const earlierFaults: PreflightCheck = {
    name: "the faults of earlier runs",
    async evaluate(run) {
        if (!applies(run)) return [];
        // A worker that an earlier run has left down is a fault until the operator declares it out of service.
        const { inventory, ports } = run.declared;
        const accepted = run.acceptedFaults;
        const record = await ports.faultRecord.read();
        const observe = async (): Promise<Map<string, string>> => {
            const found = new Map<string, string>();
            for (const [runId, disrupted] of Object.entries(record)) {
                if (accepted.includes(runId)) continue;
                const { texts } = await remainingFaults(disrupted, inventory, ports);
                if (texts.length > 0) found.set(runId, `not recovered since run ${runId}: ${shortList(texts)}`);
            }
            return found;
        };
        const open = await untilOrLast({
            deadline: run.remaining(SETTLING),
            interval: Duration.seconds(5),
            clock: ports.clock,
            observe,
            satisfied: ({ size }) => size === 0,
            describe: (found) => [...found.values()].join("; "),
            report: run.report,
        });
        const runs = Object.keys(record).filter((runId) => open.has(runId) || accepted.includes(runId));
        const how = run.isUnattended
            ? "run `quorate reboot` or `quorate upgrade` on a node by hand,"
            : "continue anyway";
        const next = `the same could happen on the next host; fix this (\`quorate doctor\` shows the cause), or ${how} with \`--accept-faults ${runs.join(",")}\``;
        return [...open.values()].map((found) => blocker(found, next));
    },
};

/**
 * The earlier runs whose fault records the new run deletes if its preflight passes. Call it before the preflight, so
 * that it lists no run that the check has not seen. A failed query is ignored here, because the check reports it.
 */
export async function runsToSettle(run: PlannedRun): Promise<string[]> {
    return applies(run) ? run.ports.faultRecord.read().then(Object.keys, () => []) : [];
}

/**
 * Whether the check applies: to a run that drains or upgrades a node, and to an unattended run that changes any host.
 * No workload's fault may block a renewal of certificates, and other checks cover the hosts.
 */
function applies({ action, plan, drains, isUnattended }: PlannedRun): boolean {
    if (action.name.startsWith("certs")) return false;
    return isUnattended ? plannedHosts(plan).length > 0 : drains && plannedNodes(plan).length > 0;
}
