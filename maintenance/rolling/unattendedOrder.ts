import { type Plan, withFirstWorkerAlone } from "../engine/plan";

/** What `--unattended` adds to the request for a rolling run. */
export interface UnattendedRequest {
    readonly unattended?: boolean;
    /** Hosts that earlier runs have planned and not finished, with ISO 8601 times. */
    readonly waitingSince?: Readonly<Record<string, string>> | undefined;
}

/**
 * Moves the hosts that earlier windows did not reach to the front, each with the rest of its role and zone. Hosts that became due
 * together keep the plan's order. Only for plans that change no Kubernetes version, whose steps do not depend on each other.
 */
export function longestWaitingFirst<P extends Plan>(plan: P, { waitingSince }: UnattendedRequest): P {
    if (waitingSince === undefined) return plan;
    const since = (host = ""): number =>
        waitingSince[host] ? Date.parse(waitingSince[host]) : Number.MAX_SAFE_INTEGER;
    const sorted = plan.steps
        .map((step) => ({ ...step, hosts: step.hosts.toSorted((a, b) => since(a) - since(b)) }))
        .sort((a, b) => since(a.hosts[0]) - since(b.hosts[0]));
    const zones = Map.groupBy(sorted, (step) => (step.zone === undefined ? step : `${step.role} ${step.zone}`));
    return { ...plan, steps: withFirstWorkerAlone([...zones.values()].flat()) };
}
