import { Duration } from "../../model/duration";
import { HEALTH_TIMEOUT } from "../../model/resourceChecks";
import { errorLine } from "../base/errors";
import { untilOrLast } from "../base/until";
import { blocker } from "../base/check";
import { consentAdvice, type LossFinding } from "../drain/checks/losses";
import type { PlanRun } from "../engine/action";
import { drainedHosts } from "../engine/plan";
import { SETTLE } from "../phases/gate/gate";
import { currentReplacementLosses, localLosses } from "../phases/pods/losses";
import { gateAdvice, type GatedAction, type GateFinding, podFindings } from "./preflight/gates";
import { evictable } from "../drain/evictablePods";

/** Why a host may not start now: a pod gate, or what its drain would destroy. */
export type Deferral = GateFinding | LossFinding;

type DeferringRun = PlanRun & { readonly action: GatedAction & { readonly evictsPods?: true } };

/**
 * Why these hosts may not start now. Never throws: a host that cannot be checked is deferred.
 * @param withReplacements also checks that new pods are admitted and fit, which lists all pods of the cluster
 */
export async function deferrals(
    run: DeferringRun,
    hosts: readonly string[],
    withReplacements: boolean,
): Promise<Deferral[]> {
    const gates = await podFindings(run, hosts);
    const drained = run.action.evictsPods ? drainedHosts(run.plan).filter((host) => hosts.includes(host)) : [];
    if (drained.length === 0) return gates;
    const observe = async (): Promise<LossFinding[]> => {
        const pods = await evictable(run.ports.reads, drained);
        const local = await localLosses(run, pods);
        const others = pods.filter(({ node }) => ![...gates, ...local].some(({ host }) => host === node));
        return [...local, ...(withReplacements ? await currentReplacementLosses(run, others) : [])];
    };
    const found = await untilOrLast({
        deadline: SETTLE,
        clock: run.ports.clock,
        observe: () => observe().catch(errorLine),
        satisfied: (result) => typeof result !== "string" || run.stop.reason !== undefined,
    });
    if (typeof found !== "string") return [...gates, ...found];
    const unknown = (host: string) => blocker(`the pods on ${host} could not be checked (${found})`, "");
    return [...gates, ...drained.map((host) => ({ ...unknown(host), host }))];
}

/** Whether waiting does not help: the host needs the operator's consent, or a fix. */
export function isRefusal(deferral: Deferral): boolean {
    return !("gate" in deferral) && !deferral.isRunningJob;
}

/** How long a run that has no other host left waits for a deferral to end. @param all those of every host */
export function timeoutOf({ settings }: PlanRun, deferral: Deferral, all: readonly Deferral[]): Duration {
    const own = all.filter(({ host }) => host === deferral.host).filter(isRefusal);
    // A webhook that is restarting rejects pods for a moment.
    if (own.length > 0) return own.some((each) => "entries" in each) ? Duration.seconds(0) : SETTLE;
    return "gate" in deferral ? deferral.gate.timeout : (settings.deadlines.health ?? HEALTH_TIMEOUT);
}

/** What to do about these deferrals. It may end with lines of YAML. */
export function deferralAdvice({ inventory }: PlanRun, all: readonly Deferral[]): string {
    const gates = all.filter((each) => "gate" in each);
    const losses = all.filter((each): each is LossFinding => !("gate" in each));
    return [gates.length > 0 && gateAdvice(gates), consentAdvice(losses, inventory)].filter(Boolean).join("; ");
}
