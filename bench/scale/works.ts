import { gate } from "../../maintenance/phases/gate/gate";
import { gatherDisruptionFacts } from "../../maintenance/checks/facts/disruption/gatherDisruptionFacts";
import { REBOOT } from "../../maintenance/actions/reboot/reboot";
import { planReboot } from "../../maintenance/actions/reboot/planReboot";
import { type ClusterPorts, withCachedReads } from "../../maintenance/ports/clusterPorts";
import { type HostScope, newBatchScope } from "../../maintenance/phases/hostScope";
import { awaitNode } from "../../maintenance/phases/node/awaitNode";
import { volumesDetached } from "../../maintenance/phases/pods/drainPhases";
import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { LabError } from "../../lab/errors";
import { DRAINED, RUN_ID, WORKERS } from "./size";
import { impactOf } from "../../maintenance/drain/checks/impact";
import { disruptionFindings } from "../../maintenance/rolling/preflight/clusterHealth";
import { refuseProblems } from "../../maintenance/rolling/preflight/preflight";
import type { EvictablePod } from "../../maintenance/ports/pods";
import { evictable } from "../../maintenance/drain/evictablePods";
import { unsettled } from "../../maintenance/drain/replacements/missingReplicas";

/** A piece of work that is measured. */
export interface Work {
    readonly title: string;
    /** The target, in milliseconds of CPU time. */
    readonly target: number;
    run(): Promise<unknown>;
}

/** The journal notes of the drain: it has evicted one pod with a volume. */
const EVICTED: Readonly<Record<string, string>> = {
    "evicted-storage": JSON.stringify([
        { namespace: "team1", name: "store1-0", owner: "StatefulSet/store1", claims: ["team1/data-store1-0"] },
    ]),
};

const LOOK_TARGET = 300;
/** The target for a plan of all hosts, in milliseconds of CPU time. */
export const PLAN_TARGET = 3000;

/** The queries that `quorate reboot` makes twice a second during a host's maintenance, each once. */
export function works(ports: ClusterPorts, inventory: ClusterInventory): readonly Work[] {
    const scope = drainedHost(ports, inventory);
    const full = WORKERS[0] ?? "";
    let evicted: readonly EvictablePod[] = [];
    const look = (title: string, run: () => Promise<unknown>): Work => ({ title, target: LOOK_TARGET, run });
    return [
        look("gate before a host is touched", () => gate("gate").run(scope)),
        look("wait for evicted pods to end", async () => (evicted = await evictable(ports.reads, [full]))),
        look("wait for their replacements", () => unsettled(ports.reads, evicted)),
        look("wait for volumes to detach from", () => volumesDetached.run(scope)),
        look("gate after the drain", () => gate("gate-again", { afterDrain: true }).run(scope)),
        look("wait for the node's own pods", () => awaitNode.run(scope)),
    ];
}

/** A host that was drained and is back, so that every check passes immediately. */
function drainedHost(ports: ClusterPorts, inventory: ClusterInventory): HostScope {
    const host = inventory.hosts.find(({ name }) => name === DRAINED);
    if (host === undefined) throw new LabError(`the recorded cluster has no host ${DRAINED}`);
    const limit = Duration.seconds(60);
    return {
        host,
        batch: [host.name],
        ...newBatchScope(),
        inventory,
        runId: RUN_ID,
        settings: {
            policy: "block",
            takeAddressBack: false,
            surge: false,
            deadlines: { sessions: limit, drain: limit, volumes: limit, boot: limit, ready: limit },
        },
        ports,
        notes: { read: (key) => EVICTED[key], write: () => Promise.resolve() },
        progress: { report: unexpected, warn: unexpected },
        hasFinished: () => false,
        passedGate: () => undefined,
        confirmOut: () => Promise.resolve(true),
        action: REBOOT,
    };
}

function unexpected(line: string): void {
    throw new LabError(`the recorded cluster is not as it should be, so more than one look was measured: ${line}`);
}

/** What `quorate reboot` does before it touches any host. */
export async function planAll(ports: ClusterPorts, inventory: ClusterInventory): Promise<void> {
    const drained = inventory.hosts.map(({ name }) => name);
    const wanted = { drained, rebootRequiredOf: [], inProgress: [], beforePlan: { report: unexpected } };
    const facts = await gatherDisruptionFacts(inventory, withCachedReads(ports), wanted);
    const selection = { hosts: [], roles: [], onlyRequired: false };
    const options = { selection, maxParallelWorkers: 1, policy: "block", surge: false, runId: RUN_ID } as const;
    const { plan, findings } = planReboot(facts, options);
    refuseProblems("reboot", [...findings, ...disruptionFindings(plan, facts, options)]);
    impactOf(facts, wanted.drained);
}
