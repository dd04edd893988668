import { Duration } from "../../../model/duration";
import { localLosses } from "../pods/losses";
import { podsSinceDrain } from "../pods/podsSinceDrain";
import { noteLocalPods, localPodsToNote } from "../node/localPodsNote";
import { BlockedError, errorLine, RefusedError } from "../../base/errors";
import { ageOf, readClock, type ClockReading } from "../../base/clock";
import type { Phase } from "../../base/phase";
import { DeadlineError, until } from "../../base/until";
import { readCertificates } from "../../checks/facts/disruption/readCertificates";
import { findingLines } from "../../base/check";
import { GATE } from "../../checks/checks";
import { renewalGate, unreadyWorkers } from "../../checks/expiredWorkers";
import { reasons } from "../../checks/evaluate";
import { bootIdMismatch, withReady } from "../../checks/nodesReady";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { NodeLocalPods } from "../../ports/nodes";
import { isSingleNode } from "../../ports/outages";
import { GATE_VALIDITY, type HostScope } from "../hostScope";
import { gateFacts } from "./gateFacts";
import { evictable } from "../../drain/evictablePods";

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
            let last: GateResult = { blockers: [], pods: [] };
            try {
                const { checkedAt } = await until({
                    what: `the cluster to be healthy without ${scope.host.name}`,
                    deadline: SETTLE,
                    interval: POLL_INTERVAL,
                    clock: scope.ports.clock,
                    observe: async () => (last = await evaluateFresh(scope, options)),
                    satisfied: ({ blockers, pods }) => blockers.length === 0 && (isForced || pods.length === 0),
                    describe: ({ blockers, pods }) => [...blockers, ...pods].join("; "),
                    report: (line) => scope.progress.report(line),
                });
                scope.passedGate(checkedAt);
            } catch (error) {
                if (!(error instanceof DeadlineError)) throw error;
                throw refusal(scope, last);
            }
            if (last.nodeLocalPods !== undefined) await noteLocalPods(scope, last.nodeLocalPods);
            if (last.pods.length > 0) scope.progress.warn(`continuing although ${last.pods.join("; ")}`);
        },
    };
}

function refusal({ host, action }: HostScope, { blockers, pods }: GateResult): RefusedError {
    const Refusal = blockers.length > 0 ? RefusedError : BlockedError;
    return new Refusal(
        `${action.noun} of ${host.name}`,
        [...blockers, ...pods],
        `the changes to the host were rolled back; fix this, then run \`${action.command}\` again`,
    );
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
            allowsDowntime: scope.outages?.every(({ part }) => settings.acceptDowntime || part === "ingress") === true,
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
    return nodes
        .filter(({ name, cordoned }) => name === host && !cordoned)
        .map(
            ({ name }) =>
                `node ${name} was uncordoned after its drain had started: find out who uncordoned it, and why`,
        );
}
