import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import { type InventoryHost, inventoryNodes } from "../../../model/inventory";
import { BlockedError } from "../../base/blockedError";
import { errorLine } from "../../base/errorLine";
import type { Io } from "../../base/io";
import { LockLostError } from "../../base/lockErrors";
import { until } from "../../base/until";
import { batches } from "../../checks/takeOut/batches";
import type { Sequences, Steps } from "../../engine/action";
import { plannedHosts } from "../../engine/plan";
import { rollingAction, rollingJob } from "../../engine/rolling";
import type { Job } from "../../engine/run";
import type { PlanRun } from "../../engine/runPlan";
import type { MaintenanceCluster } from "../../engine/session";
import type { RunSettings } from "../../engine/settings";
import { settleBefore } from "../../engine/settle";
import { gatherTakeOutFacts } from "../../facts/takeOut/gatherTakeOutFacts";
import { handOverAddress } from "../../phases/address/handOverAddress";
import { takeAddressBack } from "../../phases/address/takeAddressBack";
import { stopApiServer } from "../../phases/apiServer/stopApiServer";
import { memberBack } from "../../phases/etcd/memberBack";
import { moveLeaderAway } from "../../phases/etcd/moveLeaderAway";
import { gate } from "../../phases/gate/gate";
import { rebootHost } from "../../phases/host/rebootHost";
import type { RollingContext } from "../../phases/hostScope";
import { cordon } from "../../phases/node/cordon";
import { nodeBack } from "../../phases/node/nodeBack";
import { nodeReady } from "../../phases/node/nodeReady";
import { proveNetwork } from "../../phases/node/proveNetwork";
import { uncordon } from "../../phases/node/uncordon";
import { evictRest } from "../../phases/pods/evictRest";
import { evictStorage } from "../../phases/pods/evictStorage";
import { surge } from "../../phases/pods/surge";
import { volumesDetached } from "../../phases/pods/volumesDetached";
import { balancerBack } from "../../phases/traffic/balancerBack";
import { proveIngress } from "../../phases/traffic/proveIngress";
import { restoreApi } from "../../phases/traffic/restoreApi";
import { restoreIngress } from "../../phases/traffic/restoreIngress";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { withdrawIngress } from "../../phases/traffic/withdrawIngress";
import { planReboot } from "./planReboot";

/** What the operator asks of `quorate reboot`. */
export interface RebootRequest extends Pick<
    RunSettings,
    "policy" | "takeAddressBack" | "surge" | "window" | "hookBefore" | "hookAfter"
> {
    readonly host: readonly string[];
    readonly role: readonly InventoryHost["role"][];
    readonly onlyRequired: boolean;
    readonly maxParallelWorkers: number;
    readonly ingressHost?: string;
    readonly ingressPath?: string;
    readonly sessionsTimeout: Duration;
    readonly drainTimeout: Duration;
    readonly volumesTimeout: Duration;
    readonly bootTimeout: Duration;
    readonly readyTimeout: Duration;
}

const before = gate("gate");
const again = gate("gate-again", { afterDrain: true });
const emptied: Steps = [[withdrawIngress], [cordon], [surge], [evictStorage], [evictRest], [volumesDetached]];

/** What a reboot does with a host of each role. */
export const REBOOT_SEQUENCES = {
    worker: {
        away: [[before], ...emptied, [again]],
        change: rebootHost,
        back: [[nodeReady], [nodeBack, proveNetwork, proveIngress], [restoreIngress], [uncordon]],
    },
    "control-plane": {
        away: [
            [before],
            // First: it reloads HAProxy on the host, which forgets then what servers are set to (TRAPS 20).
            [handOverAddress],
            ...emptied,
            [moveLeaderAway, withdrawApi],
            [stopApiServer({ withIngress: true })],
            [again],
        ],
        change: rebootHost,
        back: [
            [nodeReady],
            [nodeBack, balancerBack, proveNetwork, proveIngress],
            [restoreIngress, restoreApi],
            [takeAddressBack],
            [uncordon],
        ],
    },
    etcd: {
        away: [[before], [moveLeaderAway], [again]],
        change: rebootHost,
        back: [[memberBack]],
    },
    "load-balancer": {
        away: [[before], [handOverAddress], [again]],
        change: rebootHost,
        back: [[balancerBack], [takeAddressBack]],
    },
} as const satisfies Sequences;

/** `quorate reboot`: a rolling reboot that fails no request. */
export const REBOOT = rollingAction({
    name: "reboot",
    noun: "reboot",
    command: "quorate reboot",
    sequences: REBOOT_SEQUENCES,
    words: {
        would: "Would reboot",
        nothing: "Nothing to reboot.",
        finished: "all hosts of the plan are rebooted",
        left: "not rebooted",
    },
    skips: ({ settings }, because) => because instanceof BlockedError && settings.policy === "skip",
    // The taint keeps pods off nodes that are still to be rebooted, so that they move only once (TRAPS 34).
    async markPending(run, hosts, isPending) {
        const refusal = await setTaints(run, hosts, isPending);
        const result = isPending
            ? "pods may move to hosts that are still to be rebooted"
            : `${hosts.join(", ")}: pods still avoid it`;
        if (refusal !== "") run.reporter.warn(`${result}: ${refusal}`);
    },
    async cleanUp(run) {
        await until({
            what: "the taints of the run to be removed",
            deadline: Duration.seconds(60),
            clock: run.ports.clock,
            observe: () => setTaints(run, plannedHosts(run.plan), false),
            satisfied: (refusal) => refusal === "",
            describe: (refusal) => refusal,
        });
    },
    // Pods have moved since the plan was made.
    async nextBatch({ inventory, ports, runId }, left) {
        const wanted = { drained: left, sentinelOf: [], underWay: [] };
        const facts = await gatherTakeOutFacts(inventory, { ...ports, ...ports.survey?.() }, wanted).catch(
            () => undefined,
        );
        // A single host may go whenever its gate passes.
        if (facts === undefined) return left.slice(0, 1);
        return batches(left, facts, { maxParallelWorkers: left.length, runId })[0] ?? [];
    },
});

/** Returns why the API refused; empty on success. The plan also knows nodes that have left the configuration. @throws LockLostError */
async function setTaints({ plan, ports }: PlanRun, hosts: readonly string[], isPending: boolean): Promise<string> {
    const steps = plan.steps.filter(({ role }) => role !== undefined && isNode({ role }));
    const nodes = plannedHosts({ steps }).filter((name) => hosts.includes(name));
    try {
        if (nodes.length > 0) await ports.nodes.setAvoided(nodes, isPending);
        return "";
    } catch (error) {
        if (error instanceof LockLostError) throw error;
        return errorLine(error);
    }
}

/** @throws ConfigError for an unknown host */
export function rebootJob(cluster: MaintenanceCluster, request: RebootRequest, io: Io): Job<RollingContext> {
    const { inventory } = cluster;
    const { host: hosts, role: roles, onlyRequired, maxParallelWorkers, policy, surge: withSurge } = request;
    return rollingJob(
        cluster,
        { action: REBOOT, settings: settingsOf(request), hosts },
        io,
        async (ports, runId, report) => {
            const nodes = inventoryNodes(inventory).map(({ name }) => name);
            const wanted = {
                drained: hosts.length === 0 ? nodes : nodes.filter((name) => hosts.includes(name)),
                sentinelOf: onlyRequired ? inventory.hosts.map(({ name }) => name) : [],
                underWay: [],
                beforePlan: { report },
            };
            const gather = () => gatherTakeOutFacts(inventory, { ...ports, ...ports.survey?.() }, wanted);
            const facts = await settleBefore(gather, ports, report);
            const selection = { hosts, roles, onlyRequired };
            return planReboot(facts, { selection, maxParallelWorkers, policy, surge: withSurge, runId });
        },
    );
}

function settingsOf(request: RebootRequest): RunSettings {
    const { window, hookBefore, hookAfter, ingressHost: hostHeader, ingressPath: path } = request;
    return {
        policy: request.policy,
        takeAddressBack: request.takeAddressBack,
        surge: request.surge,
        window,
        hookBefore,
        hookAfter,
        route: (path ?? hostHeader) === undefined ? undefined : { path: path ?? "/", hostHeader },
        deadlines: {
            sessions: request.sessionsTimeout,
            drain: request.drainTimeout,
            volumes: request.volumesTimeout,
            boot: request.bootTimeout,
            ready: request.readyTimeout,
        },
    };
}
