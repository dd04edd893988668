import { Duration } from "../../../model/duration";
import { podsSinceDrain } from "../pods/podsSinceDrain";
import { noteOwnWork, ownWorkToNote } from "../node/ownWorkNote";
import { BlockedError } from "../../base/blockedError";
import { ageOf, readClock, type ClockReading } from "../../base/clockReading";
import { errorLine } from "../../base/errorLine";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import { readCertificates } from "../../facts/disruption/readCertificates";
import { GATE } from "../../checks/checks";
import { renewalGate, unreadyWorkers } from "../../checks/expiredWorkers";
import { reasons } from "../../checks/evaluate";
import { otherBoot, withReady } from "../../checks/nodesReady";
import type { DisruptionFacts } from "../../facts/disruption/disruptionFacts";
import type { OwnWork } from "../../cluster/nodes";
import { isSingleNode } from "../../cluster/outages";
import { STILL_TRUE, type HostScope } from "../hostScope";
import { gateFacts } from "./gateFacts";

/** What has just come back needs a moment to settle; what stays wrong longer is a reason not to go on. */
export const SETTLE = Duration.seconds(60);
/** Between two looks at the whole cluster. */
export const LOOK_INTERVAL = Duration.milliseconds(500);

interface Found {
    /** Reasons against it whatever the policy is. */
    readonly objections: readonly string[];
    /** Pods that the change would end; it is the policy that decides. */
    readonly pods: readonly string[];
    /** To be noted before the change. */
    readonly ownWork?: OwnWork | undefined;
}

interface GateOptions {
    /** Then the host itself must still be as the drain has left it. */
    readonly afterDrain?: boolean;
    /** The host's own node may be not ready: the change is to cure it. So may workers whose certificates have expired. */
    readonly curesNode?: boolean;
    /** The host is back in moments, and there is nobody to do without it for: the cluster only has to be whole. */
    readonly staysInPlace?: boolean;
}

/**
 * The cluster can do without the host now. Asked before it is touched and again after its drain, which may have lasted
 * minutes (TRAPS 2). A host that pods have come to since is put back, not drained again: by then kubelet of a control plane is
 * stopped and could end no pod, and somebody who has let them in wants the node.
 */
export function gate(name: string, options: GateOptions = {}): Phase<HostScope> {
    return {
        name,
        purpose: "check",
        title: ({ host }) => `check that the cluster tolerates the loss of ${host.name}`,
        deadline: () => SETTLE,
        async run(scope) {
            const isForced = scope.settings.policy === "force";
            let last: Found = { objections: [], pods: [] };
            try {
                const { asked } = await until({
                    what: `the cluster to be healthy without ${scope.host.name}`,
                    deadline: SETTLE,
                    interval: LOOK_INTERVAL,
                    clock: scope.ports.clock,
                    observe: async () => (last = await freshLook(scope, options)),
                    satisfied: ({ objections, pods }) => objections.length === 0 && (isForced || pods.length === 0),
                    describe: ({ objections, pods }) => [...objections, ...pods].join("; "),
                    report: (line) => scope.progress.report(line),
                });
                scope.passedGate(asked);
            } catch (error) {
                if (!(error instanceof DeadlineError)) throw error;
                throw refusal(scope, last);
            }
            if (last.ownWork !== undefined) await noteOwnWork(scope, last.ownWork);
            if (last.pods.length > 0) scope.progress.warn(`continuing although ${last.pods.join("; ")}`);
        },
    };
}

function refusal({ host, action }: HostScope, { objections, pods }: Found): RefusedError {
    const Refusal = objections.length > 0 ? RefusedError : BlockedError;
    return new Refusal(
        `${action.noun} of ${host.name}`,
        [...objections, ...pods],
        `the changes to the host were rolled back; fix this, then run \`${action.command}\` again`,
    );
}

/** One that has lasted long may be of before a standstill. Once more only: asking may just be slow. */
async function freshLook(scope: HostScope, options: GateOptions): Promise<Found & { readonly asked: ClockReading }> {
    const { clock } = scope.ports;
    const timed = async () => ({ asked: readClock(clock), ...(await look(scope, options)) });
    const seen = await timed();
    return ageOf(seen.asked, clock) > STILL_TRUE.milliseconds ? timed() : seen;
}

async function look(scope: HostScope, options: GateOptions): Promise<Found> {
    const { afterDrain = false } = options;
    try {
        const [objections, pods, ownWork] = await Promise.all([
            found(scope, options),
            afterDrain && !isSingleNode(scope.inventory) ? podsSinceDrain(scope) : [],
            afterDrain ? ownWorkToNote(scope) : undefined,
        ]);
        return { objections, pods, ownWork };
    } catch (error) {
        return { objections: [`it is unreachable (${errorLine(error)})`], pods: [] };
    }
}

async function found(scope: HostScope, options: GateOptions) {
    const { ports, host, together, runId, settings } = scope;
    const { facts: seen, concurrent } = await gateFacts(scope);
    const facts = options.curesNode ? withReady(seen, [host.name]) : seen;
    const checks = options.curesNode
        ? renewalGate(seen, await readCertificates(unreadyWorkers(seen), ports), ports.clock.now())
        : GATE;
    return [
        ...reasons(checks, {
            ...facts,
            baseline: settings.baseline,
            runId,
            going: options.staysInPlace ? [] : together,
            // The cluster may have shrunk since the plan. Only the plan knows whether an ingress server was in use.
            allowsDowntime: scope.outages?.every(({ part }) => settings.acceptDowntime || part === "ingress") === true,
        }),
        ...(options.afterDrain ? opened(facts, host.name) : []),
        ...(options.curesNode ? [] : mistaken(facts, host.name)),
        ...(concurrent === undefined ? [] : [concurrent]),
    ];
}

/** The checks excuse a cordoned node, but a resumed run must not stop the API server of another machine. */
function mistaken({ nodes, bootIds }: DisruptionFacts, host: string): string[] {
    return nodes
        .filter(({ name, cordoned }) => name === host && cordoned)
        .flatMap((node) => otherBoot(node, nodes, bootIds[host]))
        .map(({ found, next }) => `${host}: ${found}: ${next}`);
}

/** Whoever has cordoned it, this run or a person before (F55). */
function opened({ nodes }: DisruptionFacts, host: string): string[] {
    return nodes
        .filter(({ name, cordoned }) => name === host && !cordoned)
        .map(
            ({ name }) =>
                `node ${name} was uncordoned after its drain had started: find out who uncordoned it, and why`,
        );
}
