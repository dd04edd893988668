import { Duration } from "../../../model/duration";
import { MOVES } from "../../checks/checks";
import { evaluate } from "../../checks/evaluate";
import { degradedData } from "../../checks/disruption/faults";
import { withoutSurging } from "../../checks/disruption/singlePods";
import { kindToAwait } from "../../cluster/awaitedOwners";
import type { EvictablePod, PodFault } from "../../cluster/pods";
import { gatherPodFacts } from "../../facts/disruption/gatherPodFacts";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError } from "../../base/until";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { SETTLE } from "../gate/gate";
import type { HostScope } from "../hostScope";
import { healthFailures } from "../../cluster/health";
import { baselineOf, type RunBaseline } from "../../cluster/runBaseline";
import { settledFaults } from "../../facts/disruption/gatherDisruptionFacts";
import { recordWorkloads } from "../workloadRecord";
import { untilTaken } from "../untilTaken";

/** Each question reads all nodes with their pods, and nothing is away meanwhile. */
const INTERVAL = Duration.seconds(5);

/**
 * The pods of a host that leaves can be evicted, and have another place. Asked before any is touched: one without a place would be
 * away until the drain gives up, and again at the next attempt. Nothing is asked that a drain does not wait for: other hosts may be down.
 */
export const gatePods: Phase<HostScope> = {
    name: "gate-pods",
    purpose: "check",
    title: ({ host }) => `check that the pods of ${host.name} can run elsewhere`,

    async run(scope) {
        const { host, action, settings } = scope;
        const observe = (): Promise<readonly PodFault[]> => scope.ports.pods.faults([host.name]).catch(() => []);
        const baseline = baselineOf(await settledFaults(observe, scope.ports, (line) => scope.progress.report(line)));
        let against: Against = { place: [], all: [] };
        const ask = async (kind: "place" | "all") => (against = await look(scope, baseline))[kind];
        try {
            await awaitNothingLeft(scope, {
                what: `the pods of ${host.name} to fit on other nodes`,
                deadline: SETTLE,
                interval: INTERVAL,
                missing: () => ask("place"),
            });
            if (against.all.length > 0)
                await awaitNothingLeft(scope, {
                    what: `the pods of ${host.name} to be safe to evict`,
                    // A budget may allow more in a while, and the drain would ask for as long.
                    deadline: settings.deadlines.drain,
                    interval: INTERVAL,
                    missing: () => ask("all"),
                });
            const wait = { what: `the workloads of ${host.name} to be listed`, deadline: SETTLE };
            // What an interrupted drain has broken is no excuse.
            if (!against.isResumed) await untilTaken(scope, wait, () => recordWorkloads(scope, baseline));
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            const next =
                `fix this, or drain the node yourself (\`kubectl drain ${host.name}\`) if its pods can be ` +
                `unavailable; then run \`${action.command}\` again`;
            throw new RefusedError(`${action.noun} of ${host.name}`, [error.lastObservation], next);
        }
    },
};

/** What speaks against moving the pods, in words. */
interface Against {
    /** Without evictions that are refused. */
    readonly place: readonly string[];
    readonly all: readonly string[];
    readonly isResumed?: true;
}

async function look({ inventory, host, ports, settings, runId }: HostScope, baseline: RunBaseline): Promise<Against> {
    const asked = await gatherPodFacts(ports, host.name);
    // An earlier attempt has asked, and was killed while the pods moved: the drain goes on, or puts the node back.
    if (asked.nodes.some(({ name, cordonedByRun }) => name === host.name && cordonedByRun === runId))
        return { place: [], all: [], isResumed: true };
    const facts = settings.surge ? withoutSurging(asked) : asked;
    // Pods that may run on control planes have room there; whether they may is asked by itself.
    const nodes = facts.nodes
        .filter(({ name }) => name === host.name || !inventory.outOfService?.includes(name))
        .map((node) => ({ ...node, reserved: false }));
    const view = {
        ...facts,
        nodes,
        pods: facts.pods.filter(needsPlace),
        baseline,
        runId,
        going: [host.name],
        forGood: true,
    };
    const found = (judged: typeof view) => [...new Set(evaluate(MOVES, judged).map((finding) => finding.found))];
    // An operator who has drained the node has accepted what that does to its storage.
    const isDrained = asked.pods.length === 0 && nodes.some(({ name, cordoned }) => name === host.name && cordoned);
    const unhealthy = isDrained ? [] : healthFailures(await ports.health.results());
    const degraded = degradedData.findings({ ...view, pods: asked.pods, faults: await ports.pods.faults([host.name]) });
    return {
        place: found({ ...view, blocked: [] }),
        all: [...found(view), ...degraded.map((finding) => finding.found), ...unhealthy],
    };
}

/** Whether the drain waits until the pod's replacement is ready elsewhere. */
function needsPlace({ owner, ending, toleratesCordon }: EvictablePod): boolean {
    return kindToAwait(owner) !== undefined && !ending && !toleratesCordon;
}
