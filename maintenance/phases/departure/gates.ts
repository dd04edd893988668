import { Duration } from "../../../model/duration";
import { blocker, findingLines } from "../../base/check";
import { readClock } from "../../base/clock";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { untilOrLast } from "../../base/until";
import { MEMBERSHIP } from "../../checks/checks";
import { reasons } from "../../checks/evaluate";
import { consentAdvice, consentOf, isAccepted, type LossFinding, lostClaim } from "../../drain/checks/losses";
import { evictable } from "../../drain/evictablePods";
import { allLosses } from "../../drain/podVerdict";
import { localClaims } from "../../drain/volumes/localClaims";
import type { HostScope } from "../hostScope";
import { currentReplacementLosses } from "../pods/losses";
import { summary } from "../waits";

/** How long etcd may take to settle after a membership change. A problem that lasts longer is a refusal. */
const SETTLE = Duration.seconds(20);

/**
 * Allows a member's removal only if all others are started, healthy voting members without alarms, and keep quorum
 * (TRAPS 1, 2, 4). A dead member may be removed while others are dead too, as long as the live ones form a quorum
 * before its removal, and so also after it (TRAPS 74).
 */
export function gateMembership(name: string): Phase<HostScope> {
    return {
        name,
        purpose: "check",
        title: ({ host }) => `check that etcd tolerates the removal of ${host.name}`,
        deadline: () => SETTLE,

        async run(scope) {
            const { host, ports, progress, action, inventory, runId } = scope;
            const leaving = { inventory, goingDown: [host.name], runId, forGood: true };
            const last = await untilOrLast({
                deadline: SETTLE,
                clock: ports.clock,
                observe: async () => ({
                    checkedAt: readClock(ports.clock),
                    found: reasons(MEMBERSHIP, { ...leaving, etcd: await ports.etcd.view().catch(errorLine) }),
                }),
                satisfied: ({ found }) => found.length === 0,
                describe: ({ found }) => found.join("; "),
                report: (line) => progress.report(line),
            });
            if (last.found.length === 0) return scope.passedGate(last.checkedAt);
            const next = `make the other members healthy first, then run \`${action.command}\` again`;
            throw new RefusedError(`${action.noun} of ${host.name}`, [last.found.join("; ")], next);
        },
    };
}

const INTERVAL = Duration.seconds(5);

/**
 * Refuses to remove a host whose pods or local volumes hold something that the operator has not given up. It waits
 * for running Jobs, for as long as a drain may take.
 * @param drains whether its pods are evicted
 * @param onHost whether the host may be asked for its files. The API alone shows its claims and its pods' volumes.
 */
export function gateLosses(drains: boolean, onHost: boolean): Phase<HostScope> {
    return {
        name: "gate-losses",
        purpose: "check",
        title: ({ host }) => `check that nothing is lost with ${host.name}`,
        async run(scope) {
            const { host, action, inventory, ports, settings, progress } = scope;
            const unknown = (error: unknown): LossFinding[] => [
                { ...blocker(`its pods and volumes could not be checked (${errorLine(error)})`, ""), host: host.name },
            ];
            const isGivenUp = (loss: LossFinding): boolean => isAccepted(loss, consentOf(scope));
            let givenUp: readonly LossFinding[] = [];
            let failures = 0;
            const found = await untilOrLast({
                deadline: settings.deadlines.drain,
                interval: INTERVAL,
                clock: ports.clock,
                async observe() {
                    const all = await losses(scope, drains, onHost).catch(unknown);
                    givenUp = all.filter(isGivenUp);
                    return all.filter((loss) => !isGivenUp(loss));
                },
                satisfied(all) {
                    const refusals = all.filter(({ isRunningJob }) => !isRunningJob);
                    // An API server or a webhook may be restarting, so those findings get a minute.
                    failures = refusals.length === 0 ? 0 : failures + 1;
                    return all.length === 0 || refusals.some(({ entries }) => entries !== undefined) || failures > 12;
                },
                describe: (all) => summary(all.map((each) => each.found)),
                report: (line) => progress.report(line),
            });
            if (found.length === 0)
                return givenUp.forEach((loss) => progress.warn(`${loss.found}; it is listed as disposable`));
            const advice = consentAdvice(found, inventory, false);
            const next = advice ? `${advice}\nthe removal has not started` : `then run \`${action.command}\` again`;
            throw new RefusedError(`${action.noun} of ${host.name}`, findingLines(found), next, "list");
        },
    };
}

/** With those that the operator has given up. */
async function losses(scope: HostScope, drains: boolean, onHost: boolean): Promise<LossFinding[]> {
    const { host, ports } = scope;
    const [pods, claims] = await Promise.all([
        evictable(ports.reads, [host.name]),
        localClaims(ports.reads, host.name),
    ]);
    // The drain of an interrupted attempt resumes, and rolls its cordon back if it cannot finish.
    const isResumed = (await ports.nodes.node(host.name))?.cordonedByRun === scope.runId;
    const ofPods = await allLosses(onHost ? ports : { ...ports, hosts: undefined }, pods, { forGood: true });
    const isOfPod = (claim: string): boolean => ofPods.some(({ entries }) => entries?.[0] === `pvc:${claim}`);
    return [
        ...claims.filter((claim) => !isOfPod(claim)).map((claim) => lostClaim(host.name, claim)),
        ...ofPods,
        ...(drains && !isResumed ? await currentReplacementLosses(scope, pods) : []),
    ];
}
