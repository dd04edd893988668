import type { Finding } from "../../base/check";
import { drainedPeers } from "../../checks/disruption/drainedPeers";
import { plannedHosts } from "../../engine/plan";
import type { PlannedRun, PreflightCheck } from "./check";

/** The cluster can afford the plan while the hosts that `quorate drain` has taken out of service are away. */
export const drainedHosts: PreflightCheck = { name: "the drained hosts", evaluate: drainedPeerFindings };

/** The findings about drained hosts, for any plan. Pure. */
export function drainedPeerFindings({ plan, inventory }: Pick<PlannedRun, "plan" | "inventory">): readonly Finding[] {
    // A step without hosts changes the whole cluster, and requires that every control plane and etcd member takes part.
    const isClusterWide = plan.steps.some(({ hosts }) => hosts.length === 0);
    const servers = inventory.hosts.filter(
        ({ role }) => isClusterWide && (role === "control-plane" || role === "etcd"),
    );
    const goingDown = [...plannedHosts(plan), ...servers.map(({ name }) => name)];
    return drainedPeers.findings({ inventory, goingDown, runId: "" });
}
