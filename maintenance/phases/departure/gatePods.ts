import { Duration } from "../../../model/duration";
import { MOVES } from "../../checks/checks";
import { judge } from "../../checks/judge";
import { withoutSurging } from "../../checks/takeOut/singlePods";
import { kindToAwait } from "../../cluster/awaitedOwners";
import type { EvictablePod } from "../../cluster/pods";
import { gatherPodFacts } from "../../facts/takeOut/gatherPodFacts";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError } from "../../base/until";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { SETTLE } from "../gate/gate";
import type { HostScope } from "../hostScope";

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
        let against: Against = { place: [], all: [] };
        const ask = async (kind: keyof Against) => (against = await look(scope))[kind];
        try {
            await awaitNothingLeft(scope, {
                what: `the pods of ${host.name} to fit on other nodes`,
                deadline: SETTLE,
                interval: INTERVAL,
                missing: () => ask("place"),
            });
            if (against.all.length === 0) return;
            await awaitNothingLeft(scope, {
                what: `the pods of ${host.name} to be safe to evict`,
                // A budget may allow more in a while, and the drain would ask for as long.
                deadline: settings.deadlines.drain,
                interval: INTERVAL,
                missing: () => ask("all"),
            });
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
}

async function look({ host, ports, settings, runId }: HostScope): Promise<Against> {
    const asked = await gatherPodFacts(ports, host.name);
    // An earlier attempt has asked, and was killed while the pods moved: the drain goes on, or puts the node back.
    if (asked.nodes.some(({ name, cordonedByRun }) => name === host.name && cordonedByRun === runId))
        return { place: [], all: [] };
    const facts = settings.surge ? withoutSurging(asked) : asked;
    // Pods that may run on control planes have room there; whether they may is asked by itself.
    const nodes = facts.nodes.map((node) => ({ ...node, reserved: false }));
    const view = { ...facts, nodes, pods: facts.pods.filter(needsPlace), runId, going: [host.name] };
    const found = (judged: typeof view) => [...new Set(judge(MOVES, judged).map((finding) => finding.found))];
    return { place: found({ ...view, blocked: [] }), all: found(view) };
}

/** Whether the drain waits until the pod's replacement is ready elsewhere. */
function needsPlace({ owner, ending, toleratesCordon }: EvictablePod): boolean {
    return kindToAwait(owner) !== undefined && !ending && !toleratesCordon;
}
