import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { errorLine } from "../base/errors";
import { untilOrLast } from "../base/until";
import { HEALTH } from "../checks/checks";
import { reasons } from "../checks/evaluate";
import type { ClusterPorts } from "../ports/clusterPorts";
import type { SharedFacts } from "../checks/facts/sharedFacts";
import { gatherDisruptionFacts } from "../checks/facts/disruption/gatherDisruptionFacts";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import { POLL_INTERVAL, SETTLE } from "../phases/gate/gate";
import type { HostRunContext } from "../engine/action";
import { vipOf } from "../adapters/loadBalancers/design";

/** How much later than HAProxy's start keepalived's check of it may succeed. */
const CHECK_MILLISECONDS = 1000;
/**
 * A load balancer claims the VIP after missing this many VRRP advertisements (RFC 9568, 6.1: 3 plus a skew below 1).
 */
const MISSED_ADVERTISEMENTS = 4;

/**
 * Waits until the cluster is healthy after the last of these hosts, as the next host's gate would; a load balancer's
 * health checks, for example, recover only after its phases. After a load balancer, the cluster must stay healthy long
 * enough for one that receives no advertisements to claim the VIP too (TRAPS 30). A signal ends the wait.
 * @returns the remaining problems, which are not thrown because the hosts are already done
 */
export async function settleAfter(context: HostRunContext, hosts: readonly string[]): Promise<string> {
    const { inventory, ports, stop, reporter } = context;
    const span = steadySpan(inventory, hosts);
    let healthySince: number | undefined;
    const isOver = (): boolean =>
        stop.reason !== undefined || (healthySince !== undefined && ports.clock.monotonic() - healthySince >= span);
    const last = await untilOrLast({
        deadline: SETTLE.plus(Duration.milliseconds(span)),
        interval: POLL_INTERVAL,
        clock: ports.clock,
        observe: () => currentHealthProblems(inventory, ports, context.settings.baseline),
        satisfied(blockers) {
            if (blockers.length > 0) healthySince = undefined;
            else healthySince ??= ports.clock.monotonic();
            return isOver();
        },
        describe: (blockers) => blockers.join("; "),
        report: (line) => reporter.line(`after the last host: ${line || "the cluster is healthy"}`),
    });
    if (last.length > 0) return last.join("; ");
    return isOver() ? "" : `it was never healthy for ${span} ms in a row`;
}

function steadySpan(inventory: ClusterInventory, hosts: readonly string[]): number {
    if (!vipOf(inventory)?.candidates.some((name) => hosts.includes(name))) return 0;
    return CHECK_MILLISECONDS + MISSED_ADVERTISEMENTS * inventory.endpoint.advertIntervalMs;
}

/** Longer than an etcd election, the API servers' reconnection, and two health checks of a load balancer. */
const TRANSIENT_TIMEOUT = Duration.seconds(15);

/**
 * Gathers the facts for a plan, and retries while the cluster may be only briefly unhealthy: during an etcd election,
 * or while a container runtime or a server is slow. A host that is down is reported at once.
 * @param report receives what is being waited for
 */
export async function settleBefore<Facts extends DisruptionFacts>(
    gather: () => Promise<Facts>,
    ports: ClusterPorts,
    report: (line: string) => void,
): Promise<Facts> {
    const first = await gather();
    const { inventory, unreachable } = first;
    if (Object.keys(unreachable).length > 0 || healthProblems(first).length === 0) return first;
    await untilOrLast({
        deadline: TRANSIENT_TIMEOUT,
        interval: POLL_INTERVAL,
        clock: ports.clock,
        observe: () => currentHealthProblems(inventory, ports, first.baseline),
        satisfied: (found) => found.length === 0,
        describe: (found) => found.join("; "),
        report,
    });
    return gather();
}

/** The problems of a cluster in which no host is about to be disrupted. */
function healthProblems(facts: SharedFacts): string[] {
    return reasons(HEALTH, { ...facts, runId: "", goingDown: [] });
}

/** Like {@link healthProblems}, from fresh facts. A failed query counts as a problem. */
export async function currentHealthProblems(
    inventory: ClusterInventory,
    ports: ClusterPorts,
    baseline: SharedFacts["baseline"],
): Promise<string[]> {
    try {
        const facts = await gatherDisruptionFacts(inventory, ports);
        return healthProblems({ ...facts, baseline });
    } catch (error) {
        return [`it cannot be queried (${errorLine(error)})`];
    }
}
