import { isDisposable } from "../../../model/disposable";
import { Duration } from "../../../model/duration";
import { MOVES } from "../../checks/checks";
import { evaluate } from "../../checks/evaluate";
import { degradedData } from "../../drain/checks/faults";
import { withoutSurging } from "../../drain/checks/singlePods";
import { kindToAwait } from "../../drain/objects/podOwners";
import type { PodFacts } from "../../ports/disruptionFacts";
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
        const awaitNoFindings = (kind: "place" | "all", what: string, deadline: Duration): Promise<void> => {
            const missing = async (): Promise<readonly string[]> => {
                findings = await findPodProblems(scope, baseline);
                return findings[kind];
            };
            return awaitNonePending(scope, { what, deadline, interval: INTERVAL, missing });
        };
        try {
            await awaitNoFindings("place", `the pods of ${host.name} to fit on other nodes`, SETTLE);
            // A PDB may allow more disruptions later, and the drain would retry for as long.
            if (findings.all.length > 0)
                await awaitNoFindings("all", `the pods of ${host.name} to be safe to evict`, settings.deadlines.drain);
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

async function findPodProblems(scope: HostScope, baseline: RunBaseline): Promise<PodFindings> {
    const { host, ports, settings, runId } = scope;
    const gathered = await gatherPodFacts(ports, host.name, settings);
    const node = gathered.nodes.find(({ name }) => name === host.name);
    // An earlier attempt passed this gate, and was killed during the drain, which now resumes or is rolled back.
    if (node?.cordonedByRun === runId) return { place: [], all: [], isResumed: true };
    const view = { ...factsForRemoval(scope, gathered), baseline, runId, goingDown: [host.name], forGood: true };
    const ignoringBlockedEvictions = { ...view, blocked: [] };
    const found = (facts: typeof view) => [...new Set(evaluate(MOVES, facts).map((finding) => finding.found))];
    // An operator who has drained the node has accepted what that does to its storage.
    const isDrained = gathered.pods.length === 0 && node?.cordoned === true;
    const unhealthy = isDrained ? [] : healthFailures(await ports.health.results());
    const faults = await podFaults(ports, [host.name]);
    const degraded = degradedData.findings({ ...view, pods: gathered.pods, faults }).map((finding) => finding.found);
    return { place: found(ignoringBlockedEvictions), all: [...found(view), ...degraded, ...unhealthy] };
}

/** The facts that matter to a removal: the pods that must run elsewhere, and the nodes that can take them. */
function factsForRemoval({ inventory, host, settings }: HostScope, gathered: PodFacts): PodFacts {
    const remaining = settings.surge ? withoutSurging(gathered) : gathered;
    const facts = withoutForced(remaining, consentOf({ inventory, settings }));
    // Control planes count as capacity here. A separate check covers whether a pod tolerates their taint.
    const nodes = facts.nodes
        .filter(({ name }) => name === host.name || !inventory.outOfService?.includes(name))
        .map((node) => ({ ...node, reserved: false }));
    // A pod whose claim is lost with the host need not run elsewhere.
    const isGivenUp = (claim: string): boolean => isDisposable(inventory.disposable ?? [], `pvc:${claim}`);
    const givenUp = new Set(
        facts.pods.flatMap(({ namespace, name, claims }) => (claims.some(isGivenUp) ? `${namespace}/${name}` : [])),
    );
    const obstacles = facts.obstacles.map((each) =>
        givenUp.has(each.pod) ? { ...each, isPermanent: false, hasLocalData: undefined } : each,
    );
    return { ...facts, nodes, obstacles, pods: facts.pods.filter(needsReplacement) };
}

/** Whether the drain waits until the pod's replacement is ready elsewhere. */
function needsReplacement({ owner, ending, toleratesCordon }: EvictablePod): boolean {
    return kindToAwait(owner) !== undefined && !ending && !toleratesCordon;
}
