import { Duration } from "../../../model/duration";
import { type Finding, findingLines } from "../../base/check";
import { ageOf, readClock, type ClockReading } from "../../base/clock";
import { coalesced } from "../../base/coalesced";
import { BlockedError, errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { queryEach } from "../../base/concurrently";
import { untilOrLast } from "../../base/until";
import { automaticRebootWarning, uncheckedReboots } from "../../checks/automaticReboots";
import { GATE } from "../../checks/checks";
import { reasons } from "../../checks/evaluate";
import { renewalGate, unreadyWorkers } from "../../checks/expiredWorkers";
import { gatherDisruptionFacts } from "../../checks/facts/disruption/gatherDisruptionFacts";
import { acceptsOutage } from "../acceptedDowntime";
import { readCertificates } from "../../checks/facts/disruption/readCertificates";
import { sharedHosts, pulumiActivity } from "../../checks/facts/pulumiActivity";
import { bootIdMismatch, withReady } from "../../checks/nodesReady";
import { evictable } from "../../drain/evictablePods";
import type { DisruptionFacts, GateFacts } from "../../ports/disruptionFacts";
import type { NodeLocalPods } from "../../ports/nodes";
import { isSingleNode } from "../../ports/outages";
import { hostLocks, lockableHosts } from "../../ports/recoveryPorts";
import { lockedCommand } from "../../ports/restore";
import { GATE_VALIDITY, type HostScope } from "../hostScope";
import { noteLocalPods, localPodsToNote } from "../node/localPodsNote";
import { localLosses } from "../pods/losses";
import { evictedBefore } from "../pods/evictedPods";
import { isBack } from "../pods/evictPods";

/** How long a host that has just returned may take to settle. A problem that lasts longer is a refusal. */
export const SETTLE = Duration.seconds(60);
/** The interval between two checks of the whole cluster. */
export const POLL_INTERVAL = Duration.milliseconds(500);

interface GateResult {
    /** Reasons to refuse under every policy. */
    readonly blockers: readonly string[];
    /** Pods that the change would terminate. The policy decides whether they block it. */
    readonly pods: readonly string[];
    /** The node's DaemonSet and static pods, to record before the change. */
    readonly nodeLocalPods?: NodeLocalPods | undefined;
}

interface GateOptions {
    /** Also requires that the host is still cordoned and drained. */
    readonly afterDrain?: boolean;
    /** The change repairs the host's node, so it may be NotReady. So may workers whose certificates have expired. */
    readonly repairsNode?: boolean;
    /**
     * Set if the host is back within moments and no other host takes over its work. The cluster then only has to be
     * healthy.
     */
    readonly staysInPlace?: boolean;
}

/**
 * Checks that the cluster tolerates losing the host now. It runs before the host is touched, and again after the drain,
 * which may take minutes (TRAPS 2). If pods have arrived since the drain, the host is rolled back rather than drained
 * again: a control plane's kubelet is already stopped and could not terminate them, and the operator who let them in
 * wants the node.
 */
export function gate(name: string, options: GateOptions = {}): Phase<HostScope> {
    return {
        name,
        purpose: "check",
        title: ({ host }) => `check that the cluster tolerates the loss of ${host.name}`,
        deadline: () => SETTLE,
        async run(scope) {
            const isForced = scope.settings.policy === "force";
            const passes = ({ blockers, pods }: GateResult): boolean =>
                blockers.length === 0 && (isForced || pods.length === 0);
            const last = await untilOrLast({
                deadline: SETTLE,
                interval: POLL_INTERVAL,
                clock: scope.ports.clock,
                observe: () => evaluateFresh(scope, options),
                satisfied: (seen) => passes(seen),
                describe: ({ blockers, pods }) => [...blockers, ...pods].join("; "),
                report: (line) => scope.progress.report(line),
            });
            if (!passes(last)) {
                const { host, action } = scope;
                const Refusal = last.blockers.length > 0 ? RefusedError : BlockedError;
                const next = `the changes to the host were rolled back; fix this, then run \`${action.command}\` again`;
                throw new Refusal(`${action.noun} of ${host.name}`, [...last.blockers, ...last.pods], next);
            }
            scope.passedGate(last.checkedAt);
            if (last.nodeLocalPods !== undefined) await noteLocalPods(scope, last.nodeLocalPods);
            if (last.pods.length > 0) scope.progress.warn(`continuing although ${last.pods.join("; ")}`);
        },
    };
}

/**
 * A slow evaluation may be stale, because this process may have been suspended. It is repeated only once, because the
 * queries may just be slow.
 */
async function evaluateFresh(
    scope: HostScope,
    options: GateOptions,
): Promise<GateResult & { readonly checkedAt: ClockReading }> {
    const { clock } = scope.ports;
    const timed = async () => ({ checkedAt: readClock(clock), ...(await evaluateOnce(scope, options)) });
    const seen = await timed();
    return ageOf(seen.checkedAt, clock) > GATE_VALIDITY.milliseconds ? timed() : seen;
}

async function evaluateOnce(scope: HostScope, options: GateOptions): Promise<GateResult> {
    const { afterDrain = false } = options;
    try {
        const [blockers, pods, nodeLocalPods] = await Promise.all([
            found(scope, options),
            afterDrain && !isSingleNode(scope.inventory) ? podsSinceDrain(scope) : [],
            afterDrain ? localPodsToNote(scope) : undefined,
        ]);
        // The policy `force` lets such pods stop with the host, but gives up none of their state.
        const isForced = pods.length > 0 && scope.settings.policy === "force";
        const losses = isForced ? await localLosses(scope, await evictable(scope.ports.reads, [scope.host.name])) : [];
        return { blockers: [...blockers, ...findingLines(losses)], pods, nodeLocalPods };
    } catch (error) {
        return { blockers: [`it is unreachable (${errorLine(error)})`], pods: [] };
    }
}

async function found(scope: HostScope, options: GateOptions) {
    const { ports, host, batch, runId, settings } = scope;
    const { facts: seen, concurrent } = await gateFacts(scope);
    const facts = options.repairsNode ? withReady(seen, [host.name]) : seen;
    const checks = options.repairsNode
        ? renewalGate(seen, await readCertificates(unreadyWorkers(seen), ports), ports.clock.now())
        : GATE;
    return [
        ...reasons(checks, {
            ...facts,
            baseline: settings.baseline,
            runId,
            goingDown: options.staysInPlace ? [] : batch,
            // Check the outages again, because the cluster may have shrunk since the plan. Ingress outages are exempt:
            // only the plan knows whether that server was in use.
            allowsDowntime:
                scope.outages?.every((each) => acceptsOutage(settings, each) || each.part === "ingress") === true,
        }),
        ...(options.afterDrain ? uncordonedReasons(facts, host.name) : []),
        ...(options.repairsNode ? [] : wrongMachineReasons(facts, host.name)),
        ...(concurrent === undefined ? [] : [concurrent]),
    ];
}

/**
 * Compares the boot ID of a cordoned node with that of the machine that SSH reaches. The other checks skip a cordoned
 * node, but a resumed run must not stop the API server of another machine.
 */
function wrongMachineReasons({ nodes, bootIds }: DisruptionFacts, host: string): string[] {
    return nodes
        .filter(({ name, cordoned }) => name === host && cordoned)
        .flatMap((node) => bootIdMismatch(node, nodes, bootIds[host]))
        .map(({ found, next }) => `${host}: ${found}: ${next}`);
}

/** Reports a node that is no longer cordoned, whether this run or an operator had cordoned it. */
function uncordonedReasons({ nodes }: DisruptionFacts, host: string): string[] {
    if (!nodes.some(({ name, cordoned }) => name === host && !cordoned)) return [];
    return [`node ${host} was uncordoned after its drain had started: find out who uncordoned it, and why`];
}

/** Queries the host and the cluster, without the other hosts of its batch. @throws when the API or the load balancers cannot be read */
async function gateFacts(scope: HostScope): Promise<GateFacts> {
    const { inventory, ports, host, gates } = scope;
    gates.query ??= coalesced(() => clusterFacts(scope));
    const [{ facts, concurrent }, boot, { step }] = await Promise.all([
        gates.query(),
        queryEach([host.name], (name) => ports.hosts.bootId(name)),
        pulumiActivity(ports.hosts, sharedHosts(inventory).includes(host.name) ? [] : [host.name]),
    ]);
    return {
        facts: {
            ...facts,
            bootIds: { ...facts.bootIds, ...boot.answers },
            unreachable: { ...facts.unreachable, ...boot.failed },
        },
        concurrent: concurrent ?? inProgress(step),
    };
}

async function clusterFacts(scope: HostScope): Promise<GateFacts> {
    const { inventory, ports, batch } = scope;
    const [facts, { step }, [lock], shutdowns] = await Promise.all([
        gatherDisruptionFacts(inventory, ports, { inProgress: batch }),
        pulumiActivity(ports.hosts, sharedHosts(inventory)),
        // Check the host locks too, because a recovery starts without the Lease if it cannot read it.
        hostLocks(lockableHosts(inventory), (name) => ports.hosts.hostLock(name)),
        scheduledShutdowns(scope),
    ]);
    const locked = lock && `\`${lockedCommand(lock)}\` of ${lock.holder} holds the host lock`;
    // Another check reports a host that does not respond at all.
    const reasons = shutdowns
        .filter(({ subject }) => !Object.hasOwn(facts.unreachable, subject))
        .map(({ subject, found, next }) => `${subject}: ${found}: ${next}`);
    return { facts, concurrent: locked ?? inProgress(step) ?? (reasons.join("; ") || undefined) };
}

/**
 * Reports a shutdown that is scheduled on another host, as the preflight does. It queries only hosts other than
 * workers, which are few in a cluster of any size.
 */
async function scheduledShutdowns({ inventory, ports, batch }: HostScope): Promise<Finding[]> {
    const others = sharedHosts(inventory).filter((name) => !batch.includes(name));
    const { answers, failed } = await queryEach(others, (name) => ports.hosts.automaticReboots(name));
    return others.flatMap(
        (name) =>
            answers[name]
                ?.filter(({ kind }) => kind === "scheduled")
                .map((reboot) => automaticRebootWarning(name, reboot)) ?? uncheckedReboots(name, failed[name] ?? ""),
    );
}

function inProgress(step: string | undefined): string | undefined {
    return step && `${step} is in progress: wait until it finishes`;
}

/**
 * Describes the pods that arrived on the host after its drain: bound just before the cordon, or after an operator
 * uncordoned it. A reboot would stop them without regard to their PDBs. Skips pods that were already reported
 * (abandoned, or tolerating the cordon), and those that kubelet has not started yet.
 */
async function podsSinceDrain(scope: HostScope): Promise<string[]> {
    const { host, ports } = scope;
    const known = new Set(evictedBefore(scope).map(({ uid }) => uid));
    const pods = await evictable(ports.reads, [host.name]);
    return pods
        .filter((pod) => pod.started && !known.has(pod.uid) && !isBack(scope, pod))
        .map(({ namespace, name }) => `pod ${namespace}/${name} arrived on ${host.name} after the drain`);
}
