import { type Finding, findingsOf } from "../checks/check";
import { gatherReachable } from "../facts/disruption/gatherReachable";
import type { RunSettings } from "../phases/runSettings";
import type { PlannedRun } from "./check";

/** Probes the pod network from these nodes. Returns what the run stores, so that it requires afterwards only what worked before. */
export async function tryVerification(
    { inventory, ports, report }: Pick<PlannedRun, "inventory" | "ports" | "report">,
    nodes: readonly string[],
): Promise<{ readonly findings: readonly Finding[]; readonly settings: Pick<RunSettings, "reachable"> }> {
    const { reachable, objections, warnings } = await gatherReachable(inventory, ports, nodes, report);
    return {
        findings: [...findingsOf("problem", objections), ...findingsOf("warning", warnings)],
        settings: { reachable },
    };
}
