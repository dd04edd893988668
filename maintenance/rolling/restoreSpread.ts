import pLimit from "p-limit";
import { Duration } from "../../model/duration";
import { unlessLockLost } from "../base/errors";
import { interruptibleClock } from "../base/stopRequest";
import { untilOrLast } from "../base/until";
import { afterMove, excessOf, type SpreadMove, spreadMoves } from "../drain/checks/spreadMoves";
import { ownerLabel, ownerKey } from "../drain/objects/podOwners";
import { type EvictablePod, podNames, type Workload } from "../ports/pods";
import type { SpreadWorkload } from "../ports/spread";
import type { AfterHosts, PlanRun } from "../engine/action";
import { reasonToStop } from "../engine/runPlan";
import { summary } from "../phases/waits";
import { endAllSurges, nodeScope } from "./betweenHosts";
import { movePods, type Refusals, unsafeMoves } from "../phases/pods/movePods";
import { alertFindings, type GatedAction } from "./preflight/gates";
import { formatLength, plural } from "../report/availability/words";
import { recordedWorkloads } from "./awaitWorkloads";
import { currentHealthProblems } from "./settle";
import { withCachedReads } from "../ports/clusterPorts";
import { spreadWorkloads } from "../drain/scheduling/spreadWorkloads";
import { missingReplicas, unsettled } from "../drain/replacements/missingReplicas";

// Drains leave the last node empty, and the scheduler never moves a running pod. This step cordons nothing, and the pods
// that it releases have a label, so it needs no journal: a resumed run starts it again.

/** No round starts after this time. */
const TIME_LIMIT = Duration.seconds(600);
/** Nodes whose pods are evicted concurrently, and concurrent queries. */
const PARALLEL = 10;
const PHASE = { host: "cluster", phase: "restore-spread", purpose: "pods" } as const;

/**
 * Evicts pods of the workloads that the run has drained until their declared spread holds, in rounds of one pod for
 * each workload. A workload that cannot move safely, or whose move does not help, is named in a warning.
 * @throws LockLostError
 */
export async function restoreSpread(run: PlanRun): Promise<AfterHosts> {
    const { ports, reporter } = run;
    const rounds = new Rounds(run);
    const start = ports.clock.monotonic();
    await endAllSurges(run);
    const why = await rounds.run(start + TIME_LIMIT.milliseconds).catch(unlessLockLost);
    if (why !== "" && rounds.violated.length === 0) reporter.warn(`the spread of pods was not checked: ${why}`);
    const reasonOf = (each: Workload): string => rounds.reasons.get(ownerKey(each)) ?? (why || "it was not evicted");
    for (const [reason, same] of Map.groupBy(rounds.violated, reasonOf))
        reporter.warn(`the spread of ${same.map(ownerLabel).join(", ")} is not restored: ${reason}`);
    rounds.end();
    const { moved, violated, missing } = rounds;
    const time = formatLength(ports.clock.monotonic() - start);
    const parts = [
        ...(moved > 0 ? [`restoring the spread took ${time} and moved ${plural(moved, "pod")}`] : []),
        ...(violated.length > 0 ? [`${plural(violated.length, "workload")} not spread as declared`] : []),
    ];
    return { summary: parts.join("; "), unhealthy: missing };
}

/** The pods that a pod gate protects. @throws if a gate cannot be evaluated */
async function gatedPods(
    run: PlanRun & { readonly action: GatedAction },
    pods: readonly EvictablePod[],
): Promise<Refusals> {
    const refusals: Refusals = new Map();
    for (const gate of run.action.gates?.(run).filter(({ isPerNode }) => isPerNode) ?? []) {
        const selected = new Set((await gate.blockers()).map(({ name }) => name));
        for (const { namespace, name, uid } of pods)
            if (selected.has(`pod ${namespace}/${name}`)) refusals.set(uid, `gate ${gate.name} selects its pod`);
    }
    return refusals;
}

/** Moves pods round by round, and remembers what came of each workload. */
class Rounds {
    /** The workloads whose spread was violated when it was last read. */
    violated: readonly SpreadWorkload[] = [];
    /** By workload, why it was not moved. */
    readonly reasons = new Map<string, string>();
    moved = 0;
    /** What a workload still lacked at the timeout after its move. */
    missing = "";
    private readonly givenUp = new Set<string>();
    /** By workload that has moved in the last round, its excess before. */
    private readonly excessBefore = new Map<string, number>();
    private readonly limit = pLimit(PARALLEL);
    private hasStarted = false;
    /** The run, with waits that a signal ends. */
    private readonly context: PlanRun;

    constructor(run: PlanRun) {
        const clock = interruptibleClock(run.ports.clock, run.stop, () => true);
        this.context = { ...run, ports: { ...run.ports, clock } };
    }

    /** @param end on the monotonic clock @returns why it has stopped early; empty if no further move can help */
    async run(end: number): Promise<string> {
        const { inventory, ports } = this.context;
        const inService = new Set(inventory.hosts.map(({ name }) => name));
        const workloads = recordedWorkloads(this.context).map(({ record }) => record);
        for (let progress = -1; workloads.length > 0;) {
            const surveyed = { ...this.context, ports: withCachedReads(ports) };
            const open = this.observe(await spreadWorkloads(surveyed.ports.reads, workloads, inService));
            if (open.length === 0 || progress === this.moved + this.givenUp.size) break;
            progress = this.moved + this.givenUp.size;
            const pods = this.choose(spreadMoves(open, await surveyed.ports.nodes.list({ withRequests: true })));
            if (pods.length === 0) break;
            const why = ports.clock.monotonic() > end ? `the time limit is reached` : await this.whyStop();
            if (why !== "") return why;
            const refusals = new Map([
                ...(await unsafeMoves(surveyed, pods)),
                ...(await gatedPods(this.context, pods)),
            ]);
            for (const pod of pods) this.giveUp(pod, refusals.get(pod.uid));
            this.missing = await this.awaitReplaced(await this.evict(pods.filter(({ uid }) => !refusals.has(uid))));
            if (this.missing !== "") return "a moved pod was not replaced in time";
        }
        return "";
    }

    /** Reports the end of the phase, if it has started. */
    end(): void {
        if (this.hasStarted) this.event("finished", "");
    }

    /** @returns the workloads that another move may help */
    private observe(all: readonly SpreadWorkload[]): SpreadWorkload[] {
        this.violated = all.filter((each) => excessOf(each) > 0);
        for (const each of this.violated)
            if (excessOf(each) >= (this.excessBefore.get(ownerKey(each)) ?? Infinity))
                this.giveUp(each, "a pod was moved, but the scheduler did not choose an emptier node");
        this.excessBefore.clear();
        return this.violated.filter((each) => !this.givenUp.has(ownerKey(each)));
    }

    private choose(moves: readonly SpreadMove[]): EvictablePod[] {
        for (const { workload, pod } of moves)
            if (typeof pod === "string") this.reasons.set(ownerKey(workload), pod);
            else this.reasons.delete(ownerKey(workload));
        return moves.flatMap(({ pod }) => (typeof pod === "string" ? [] : [pod]));
    }

    private giveUp({ namespace, owner }: Workload, why: string | undefined): void {
        if (why === undefined) return;
        this.givenUp.add(ownerKey({ namespace, owner }));
        this.reasons.set(ownerKey({ namespace, owner }), why);
    }

    /** What would keep a host from starting also stops the moves. */
    private async whyStop(): Promise<string> {
        const { inventory, ports, settings, stopReason, overBudget } = this.context;
        const why = reasonToStop(this.context)?.why ?? (await overBudget?.()) ?? (await stopReason?.())?.why;
        if (why !== undefined) return why;
        const alerts = (await alertFindings(this.context)).map(({ found }) => found);
        return summary([...alerts, ...(await currentHealthProblems(inventory, ports, settings.baseline))]);
    }

    /** @returns the pods that were evicted */
    private async evict(pods: readonly EvictablePod[]): Promise<EvictablePod[]> {
        const byNode = Map.groupBy(pods, ({ node }) => node);
        const workloadOf = (pod: EvictablePod) => this.violated.find((each) => ownerKey(each) === ownerKey(pod));
        const evicted: EvictablePod[] = [];
        const onEvicted = (pod: EvictablePod): void => {
            const workload = workloadOf(pod);
            if (workload !== undefined) this.excessBefore.set(ownerKey(pod), excessOf(workload));
            this.moved++;
            evicted.push(pod);
        };
        const helps = (pod: EvictablePod, node: string): boolean => {
            const workload = workloadOf(pod);
            return workload === undefined || excessOf(afterMove(workload, pod.node, node)) < excessOf(workload);
        };
        const fromNode = async ([node, own]: [string, readonly EvictablePod[]]): Promise<void> => {
            if (!this.hasStarted) this.event("started", "move pods until their declared spread holds");
            this.hasStarted = true;
            this.context.reporter.line(`restoring the spread: moving ${podNames(own)} from ${node}`);
            const isInRotation = own.some((pod) => workloadOf(pod)?.hasNodeTraffic);
            const refusals = await movePods(nodeScope(this.context, node), own, { isInRotation, onEvicted, helps });
            for (const pod of own) this.giveUp(pod, refusals.get(pod.uid));
        };
        const moves = [...byNode].map((each) => this.limit(fromNode, each));
        // No eviction may be in flight when the run ends.
        await Promise.allSettled(moves);
        await Promise.all(moves);
        return evicted;
    }

    /** @returns what is still missing after the drain timeout; empty if the replacements serve */
    private async awaitReplaced(evicted: readonly EvictablePod[]): Promise<string> {
        const { ports, settings } = this.context;
        const check = async (pod: EvictablePod): Promise<readonly string[]> => {
            const lacking = await missingReplicas(ports.reads, pod);
            return lacking.length > 0 ? lacking : unsettled(ports.reads, [pod]);
        };
        let open = evicted;
        return untilOrLast({
            deadline: settings.deadlines.drain,
            interval: Duration.milliseconds(Math.max(500, 50 * evicted.length)),
            clock: ports.clock,
            observe: async () => {
                const found = await this.limit.map(open, (pod) => check(pod).catch((error) => [unlessLockLost(error)]));
                open = open.filter((_, index) => found[index]?.length !== 0);
                return summary(found.flat());
            },
            satisfied: (missing) => missing === "",
        });
    }

    private event(state: "started" | "finished", detail: string): void {
        this.context.reporter.event({ ...PHASE, time: this.context.ports.clock.now().toISOString(), state, detail });
    }
}
