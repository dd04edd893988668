import { isDisposable } from "../../../model/disposable";
import { Duration } from "../../../model/duration";
import { MOVES } from "../../checks/checks";
import { evaluate } from "../../checks/evaluate";
import { degradedData } from "../../drain/checks/faults";
import { withoutSurging } from "../../drain/checks/singlePods";
import { kindToAwait } from "../../drain/objects/podOwners";
import type { EvictablePod, PodFault } from "../../ports/pods";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/errors";
import { DeadlineError } from "../../base/until";
import { awaitNonePending, retryUntilAccepted } from "../waits";
import { SETTLE } from "../gate/gate";
import type { HostScope } from "../hostScope";
import { healthFailures } from "../../ports/health";
import { baselineOf, type RunBaseline } from "../../ports/runBaseline";
import { settledFaults, gatherPodFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { recordWorkloads } from "../workloadRecord";
import { podFaults } from "../../drain/podFaults";
import { withoutForced } from "../../drain/checks/forced";
import { consentOf } from "../../drain/checks/losses";

/** Each poll reads all nodes with their pods, and no host is down meanwhile, so it need not be frequent. */
const INTERVAL = Duration.seconds(5);

/**
 * Checks that the pods of a host that is being removed can be evicted, and fit on other nodes. It runs before any
 * eviction: a pod that fits nowhere would be down until the drain times out, and again at the next attempt. It checks
 * only what a drain waits for, so other hosts may be down.
 */
export const gatePods: Phase<HostScope> = {
    name: "gate-pods",
    purpose: "check",
    title: ({ host }) => `check that the pods of ${host.name} can run elsewhere`,

    async run(scope) {
        const { host, action, settings } = scope;
        const observe = (): Promise<readonly PodFault[]> => podFaults(scope.ports, [host.name]).catch(() => []);
        const baseline = baselineOf(await settledFaults(observe, scope.ports, (line) => scope.progress.report(line)));
        let findings: PodFindings = { place: [], all: [] };
        const poll = async (kind: "place" | "all") => (findings = await findPodProblems(scope, baseline))[kind];
        try {
            await awaitNonePending(scope, {
                what: `the pods of ${host.name} to fit on other nodes`,
                deadline: SETTLE,
                interval: INTERVAL,
                missing: () => poll("place"),
            });
            if (findings.all.length > 0)
                await awaitNonePending(scope, {
                    what: `the pods of ${host.name} to be safe to evict`,
                    // A PDB may allow more disruptions later, and the drain would retry for as long.
                    deadline: settings.deadlines.drain,
                    interval: INTERVAL,
                    missing: () => poll("all"),
                });
            const wait = { what: `the workloads of ${host.name} to be listed`, deadline: SETTLE };
            // Faults that an interrupted drain has caused must not become the baseline.
            if (!findings.isResumed) await retryUntilAccepted(scope, wait, () => recordWorkloads(scope, baseline));
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            const next =
                `fix this, or drain the node yourself (\`kubectl drain ${host.name}\`) if its pods can be ` +
                `unavailable; then run \`${action.command}\` again`;
            throw new RefusedError(`${action.noun} of ${host.name}`, [error.lastObservation], next);
        }
    },
};

/** The reasons not to evict the pods. */
interface PodFindings {
    /** Only the reasons why pods fit nowhere else, without blocked evictions. */
    readonly place: readonly string[];
    readonly all: readonly string[];
    readonly isResumed?: true;
}

async function findPodProblems(
    { inventory, host, ports, settings, runId }: HostScope,
    baseline: RunBaseline,
): Promise<PodFindings> {
    const gathered = await gatherPodFacts(ports, host.name, settings);
    // An earlier attempt passed this gate, and was killed during the drain. The drain now resumes, or rolls the node
    // back.
    if (gathered.nodes.some(({ name, cordonedByRun }) => name === host.name && cordonedByRun === runId))
        return { place: [], all: [], isResumed: true };
    const facts = withoutForced(
        settings.surge ? withoutSurging(gathered) : gathered,
        consentOf({ inventory, settings }),
    );
    // Control planes count as capacity here. A separate check covers whether a pod tolerates their taint.
    const nodes = facts.nodes
        .filter(({ name }) => name === host.name || !inventory.outOfService?.includes(name))
        .map((node) => ({ ...node, reserved: false }));
    // A pod whose claim is lost with the host need not run elsewhere.
    const isGivenUp = (claim: string): boolean => isDisposable(inventory.disposable ?? [], `pvc:${claim}`);
    const givenUp = new Set(
        facts.pods.flatMap(({ namespace, name, claims }) => (claims.some(isGivenUp) ? `${namespace}/${name}` : [])),
    );
    const view = {
        ...facts,
        nodes,
        obstacles: facts.obstacles.map((each) =>
            givenUp.has(each.pod) ? { ...each, isPermanent: false, hasLocalData: undefined } : each,
        ),
        pods: facts.pods.filter(needsReplacement),
        baseline,
        runId,
        goingDown: [host.name],
        forGood: true,
    };
    const found = (candidate: typeof view) => [...new Set(evaluate(MOVES, candidate).map((finding) => finding.found))];
    // An operator who has drained the node has accepted what that does to its storage.
    const isDrained = gathered.pods.length === 0 && nodes.some(({ name, cordoned }) => name === host.name && cordoned);
    const unhealthy = isDrained ? [] : healthFailures(await ports.health.results());
    const degraded = degradedData.findings({
        ...view,
        pods: gathered.pods,
        faults: await podFaults(ports, [host.name]),
    });
    return {
        place: found({ ...view, blocked: [] }),
        all: [...found(view), ...degraded.map((finding) => finding.found), ...unhealthy],
    };
}

/** Whether the drain waits until the pod's replacement is ready elsewhere. */
function needsReplacement({ owner, ending, toleratesCordon }: EvictablePod): boolean {
    return kindToAwait(owner) !== undefined && !ending && !toleratesCordon;
}
