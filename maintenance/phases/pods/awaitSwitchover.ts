import type { EvictablePod } from "../../ports/pods";
import { awaitNonePending, orBlocked } from "../waits";
import type { HostScope } from "../hostScope";
import { workloadOf } from "../workloadRecord";
import { readBudgets } from "../../drain/evictions/budgets";

// Waits for a database operator to finish moving a primary to another node.

/**
 * Waits while the PDB of a former primary selects no pod: CloudNativePG removes the primary's label when a switchover starts, and
 * labels the successor when it ends. In between, SIGTERM can make PostgreSQL wait minutes for its clients, and the eviction of the
 * operator leaves the primary's Service without an endpoint.
 * @throws BlockedError at the timeout, except with policy `force`
 */
export async function awaitSwitchover(scope: HostScope, pod: EvictablePod): Promise<void> {
    const { ports, settings } = scope;
    const budget = workloadOf(scope, pod).primaries?.[pod.uid];
    if (budget === undefined) return;
    await orBlocked(scope, "check why the operator promotes no replica, then run again", () =>
        awaitNonePending(scope, {
            what: `the switchover from pod ${pod.namespace}/${pod.name}`,
            deadline: settings.deadlines.drain,
            missing: async () =>
                (await readBudgets(ports.reads, pod.namespace))
                    .filter(({ name, pods }) => name === budget && pods.length === 0)
                    .map(
                        ({ namespace, name }) => `PodDisruptionBudget ${namespace}/${name} selects no new primary yet`,
                    ),
        }),
    );
}
