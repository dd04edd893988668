import { Duration } from "../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { AVOIDED_TAINT } from "../adapters/kubernetes/nodeControl";
import { errorLine, unlessLockLost } from "../base/errors";
import { untilOrLast } from "../base/until";
import type { BatchLimit } from "../ports/batchLimit";
import type { HostScope } from "../phases/hostScope";
import { cordonForDrain } from "../phases/node/cordon";
import { evictRest, evictStorage, volumesDetached } from "../phases/pods/drainPhases";
import { surge } from "../phases/pods/surge";
import { withdrawIngress } from "../phases/traffic/withdrawIngress";
import type { PlanRun, Steps } from "../engine/action";
import { drainedHosts, plannedHosts } from "../engine/plan";
import type { RunSettings } from "../phases/runSettings";
import { healthFailures } from "../ports/health";
import { isSingleNode } from "../ports/outages";
import { summary } from "../phases/waits";
import { firstRoute, type Repeatable } from "../probe/applications";
import { awaitWorkloads } from "./awaitWorkloads";
import { nextBatch } from "./nextBatch";
import type { Tolerance } from "./outOfService";
import type { ScheduledAction } from "./scheduler";
import { settleAfter } from "./settle";
import { recordDisruption, recordRemainingFaults } from "./causedFaults";
import { endAllSurges } from "./betweenHosts";

// What all actions that drain nodes share: their options, their drain phases and their engine hooks.

/** The options of an action that drains nodes. */
export interface DrainRequest
    extends
        Tolerance,
        Pick<
            RunSettings,
            | "policy"
            | "takeAddressBack"
            | "surge"
            | "surgeShared"
            | "sigtermDelay"
            | "acceptDowntime"
            | "disposable"
            | "window"
            | "hookBefore"
            | "hookAfter"
        > {
    readonly host: readonly string[];
    readonly role: readonly InventoryHost["role"][];
    readonly maxParallelWorkers: BatchLimit;
    /** Runs whose faults become part of the baseline. */
    readonly acceptFaults?: readonly string[];
    readonly ingressHost?: string;
    readonly ingressPath?: string;
    readonly probeIngress?: Repeatable;
    readonly probeIngressHost?: Repeatable;
    readonly sessionsTimeout: Duration;
    readonly drainTimeout: Duration;
    readonly volumesTimeout: Duration;
    readonly bootTimeout: Duration;
    readonly readyTimeout: Duration;
    readonly healthTimeout?: Duration;
}

/** The hosts that `--host` and `--role` select; an empty list means all. */
export function selectedHosts(
    inventory: ClusterInventory,
    names: readonly string[],
    roles: readonly InventoryHost["role"][],
): InventoryHost[] {
    return inventory.hosts.filter(({ name, role }) => selects(names, name) && selects(roles, role));
}

/** An empty selection selects everything. */
export function selects<T>(selection: readonly T[], value: T): boolean {
    return selection.length === 0 || selection.includes(value);
}

/** Returns a predicate for the workers that `--host` and `--role` select. */
export function isSelectedWorker({ host, role }: DrainRequest): (worker: { readonly name: string }) => boolean {
    return ({ name }) => selects(host, name) && selects(role, "worker");
}

/** Takes a node out of ingress rotation and drains it. The only node is just cordoned. */
export const DRAIN: Steps = [
    [withdrawIngress],
    [cordonForDrain],
    ...[surge, evictStorage, evictRest, volumesDetached].map((phase) => [
        {
            ...phase,
            shouldRun: (scope: HostScope) => !isSingleNode(scope.inventory) && (phase.shouldRun?.(scope) ?? true),
        },
    ]),
];

/** The engine hooks of every action that drains nodes. A step drains if its sequence is named after its hosts' role. */
export const DRAINING: Pick<
    ScheduledAction,
    "evictsPods" | "markPending" | "cleanUp" | "nextBatch" | "awaitNext" | "startsOver" | "verify"
> = {
    evictsPods: true,
    async awaitNext(run, next) {
        const why = await awaitWorkloads(run, next);
        if (why === "") await recordDisruption(run, next);
        return why;
    },
    // A resumed run first rolls back its hosts in progress if a health check fails. The cause may be the interrupted
    // drain, or anything that has happened since.
    async startsOver({ plan, ports, reporter }) {
        if (drainedHosts(plan).length === 0) return false;
        const failures = await ports.health.results().then(healthFailures, (error: unknown) => [errorLine(error)]);
        if (failures.length > 0) reporter.line(`rolling back the hosts in progress first: ${summary(failures)}`);
        return failures.length > 0;
    },
    verify: async (run, hosts) => (await settleAfter(run, hosts)) || awaitWorkloads(run, []),
    // The taint keeps pods off nodes that are still to be drained, so that they move only once (TRAPS 34).
    async markPending(run, hosts, isPending) {
        const refusal = await setTaints(run, hosts, isPending);
        const result = isPending
            ? "pods may move to hosts that are still to be drained"
            : `${hosts.join(", ")}: pods still avoid it`;
        if (refusal !== "") run.reporter.warn(`${result}: ${refusal}`);
    },
    async cleanUp(run) {
        const refusal = await untilOrLast({
            deadline: Duration.seconds(60),
            clock: run.ports.clock,
            observe: () => setTaints(run, plannedHosts(run.plan), false),
            satisfied: (why) => why === "",
        });
        if (refusal !== "") {
            // This throws if the API is down, so that the run stays open. A rejection by admission control is only a
            // warning, so that the cluster does not stay locked.
            await run.ports.nodes.list({ withRequests: false });
            const command = `kubectl taint nodes --all ${AVOIDED_TAINT}-`;
            run.reporter.warn(`the run's taints could not be removed (${refusal}); fix this, then run \`${command}\``);
        }
        await endAllSurges(run);
        await recordRemainingFaults(run);
    },
    nextBatch: (run, left) => nextBatch(run, left, !drainedHosts(run.plan).some((name) => left.includes(name))),
};

/**
 * Sets or removes the taint on the plan's nodes, including those that have left the configuration. Returns why the API
 * refused; empty on success.
 * @throws LockLostError
 */
async function setTaints({ plan, ports }: PlanRun, hosts: readonly string[], isPending: boolean): Promise<string> {
    const nodes = drainedHosts(plan).filter((name) => hosts.includes(name));
    try {
        if (nodes.length > 0) await ports.nodes.setAvoided(nodes, isPending);
        return "";
    } catch (error) {
        return unlessLockLost(error);
    }
}

/** Without the URL's query, which may hold a secret: the journal stores the route. */
function probedRoute({ probeIngress, probeIngressHost }: DrainRequest): RunSettings["route"] {
    const route = firstRoute(probeIngress, probeIngressHost);
    return route && { hostHeader: route.host, path: route.path, isOptional: true };
}

/** The run settings for a request. */
export function drainSettings(request: DrainRequest): RunSettings {
    const { window, hookBefore, hookAfter, ingressHost: hostHeader, ingressPath: path } = request;
    return {
        policy: request.policy,
        takeAddressBack: request.takeAddressBack,
        surge: request.surge,
        ...(request.surge && request.surgeShared && { surgeShared: true }),
        ...(request.strict && { strict: true }),
        acceptDowntime: request.acceptDowntime,
        ...(request.disposable && { disposable: request.disposable }),
        sigtermDelay: request.sigtermDelay,
        window,
        hookBefore,
        hookAfter,
        route: (path ?? hostHeader) === undefined ? probedRoute(request) : { path: path ?? "/", hostHeader },
        deadlines: {
            sessions: request.sessionsTimeout,
            drain: request.drainTimeout,
            volumes: request.volumesTimeout,
            boot: request.bootTimeout,
            ready: request.readyTimeout,
            ...(request.healthTimeout && { health: request.healthTimeout }),
        },
    };
}
