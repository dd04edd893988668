import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { errorLine } from "../base/errorLine";
import { DeadlineError, until, untilOrLast } from "../base/until";
import { HEALTH } from "../checks/checks";
import { reasons } from "../checks/evaluate";
import type { ClusterPorts } from "../cluster/clusterPorts";
import type { SharedFacts } from "../facts/sharedFacts";
import { gatherDisruptionFacts } from "../facts/disruption/gatherDisruptionFacts";
import type { DisruptionFacts } from "../facts/disruption/disruptionFacts";
import { LOOK_INTERVAL, SETTLE } from "../phases/gate/gate";
import type { TurnContext } from "../engine/action";
import { vipOf } from "../endpoints/design";

/** keepalived's own check of HAProxy may succeed so much later than HAProxy serves. */
const CHECK_MILLISECONDS = 1000;
/** Of advertisements that a balancer must miss until it takes the address (RFC 9568, 6.1: 3 and a skew below 1). */
const MISSED_ADVERTISEMENTS = 4;

/**
 * Waits until the cluster is well after the last of these hosts, as the gate of a next one would: a balancer's checks, for
 * example, end after its phases. After a balancer it must stay well so long that one that hears nothing of the others would have
 * taken the address as well (TRAPS 30). What stays wrong makes no difference to hosts that are done: it is returned, in
 * words, and not thrown; empty when all is well. A request to stop ends the wait.
 */
export async function settleAfter(context: TurnContext, hosts: readonly string[]): Promise<string> {
    const { inventory, ports, stop, reporter } = context;
    const span = steadySpan(inventory, hosts);
    let wellSince: number | undefined;
    let last: readonly string[] = [];
    const isSteady = (objections: readonly string[]) => {
        if (objections.length > 0) wellSince = undefined;
        else wellSince ??= ports.clock.monotonic();
        return wellSince !== undefined && ports.clock.monotonic() - wellSince >= span;
    };
    try {
        await until({
            what: "the cluster to be healthy after the last host",
            deadline: SETTLE.plus(Duration.milliseconds(span)),
            interval: LOOK_INTERVAL,
            clock: ports.clock,
            observe: async () => (last = await unwellNow(inventory, ports, context.settings.baseline)),
            satisfied: (objections) => stop.reason !== undefined || isSteady(objections),
            describe: (objections) => objections.join("; "),
            report: (line) => reporter.line(`after the last host: ${line || "the cluster is healthy"}`),
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        if (last.length === 0) return `it was never healthy for ${span} ms in a row`;
    }
    return last.join("; ");
}

function steadySpan(inventory: ClusterInventory, hosts: readonly string[]): number {
    if (!vipOf(inventory)?.candidates.some((name) => hosts.includes(name))) return 0;
    return CHECK_MILLISECONDS + MISSED_ADVERTISEMENTS * inventory.endpoint.advertIntervalMs;
}

/** Longer than etcd takes to elect a leader, API servers to see it, and a balancer to check them twice. */
const PASSING = Duration.seconds(15);

/**
 * Facts for a plan, gathered again when the cluster was only briefly unhealthy: while etcd elected a leader, a node's container runtime
 * did not answer, or a server got no processor time. A host that is down is told at once.
 * @param report told what is waited for
 */
export async function settleBefore<Facts extends DisruptionFacts>(
    gather: () => Promise<Facts>,
    ports: ClusterPorts,
    report: (line: string) => void,
): Promise<Facts> {
    const first = await gather();
    const { inventory, unreachable } = first;
    if (Object.keys(unreachable).length > 0 || unwellBy(first).length === 0) return first;
    await untilOrLast({
        deadline: PASSING,
        interval: LOOK_INTERVAL,
        clock: ports.clock,
        observe: () => unwellNow(inventory, ports, first.baseline),
        satisfied: (found) => found.length === 0,
        describe: (found) => found.join("; "),
        report,
    });
    return gather();
}

/** What is wrong with a cluster from which nobody is about to go, in words. */
function unwellBy(facts: SharedFacts): string[] {
    return reasons(HEALTH, { ...facts, runId: "", going: [] });
}

/** The same, asked now; that it cannot be queried is wrong as well. */
async function unwellNow(
    inventory: ClusterInventory,
    ports: ClusterPorts,
    baseline: SharedFacts["baseline"],
): Promise<string[]> {
    try {
        const facts = await gatherDisruptionFacts(inventory, ports, { drained: [], sentinelOf: [], underWay: [] });
        return unwellBy({ ...facts, baseline });
    } catch (error) {
        return [`it cannot be queried (${errorLine(error)})`];
    }
}
