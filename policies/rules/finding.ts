import type { LivePod } from "../graph/live";
import { type GraphResource, nameOf } from "../graph/resource";
import type { Container } from "../graph/workloads";

/** What `kubectl drain` does to a workload, worst first. `risk`: no drain is known to fail because of it. */
export const EFFECTS = [
    "blocks-drain",
    "not-replaced",
    "loses-data",
    "loses-work",
    "down",
    "fails-requests",
    "degraded",
    "unknown",
    "risk",
] as const;

/** One of {@link EFFECTS}. */
export type Effect = (typeof EFFECTS)[number];

/** What a violation means for `kubectl drain`. */
export interface Consequence {
    readonly effect: Effect;
    /** The effect in a few words, without a full stop. */
    readonly heading: string;
    /** It is less likely than others with this effect, and is listed after them. */
    readonly isGuess?: true;
}

/** One violation of a rule. */
export interface Finding {
    readonly resource: GraphResource;
    /** The object, the wrong value, and the fix. Never contains a secret. */
    readonly message: string;
    /** The parts of the message, from a workload rule. */
    readonly detail?: string;
    readonly fix?: string;
    /** Replaces that of the rule. */
    readonly consequence?: Consequence | undefined;
    /** What a quorate run does about it by itself. */
    readonly handled?: string | undefined;
    /** Nobody would notice it, so it fails no check. */
    readonly isAdvice?: boolean;
    /** The running pods that it concerns; by default all of the resource. */
    readonly pods?: readonly Pick<LivePod, "name" | "node">[] | undefined;
    /** The name of the local volume that it concerns. */
    readonly volume?: string;
    /** The workloads for which it explains what a live rule with the same `check` observes; by default the resource. */
    readonly explains?: readonly GraphResource[] | undefined;
}

/** A resource for which a rule could not be evaluated. */
export interface Skip {
    readonly resource: GraphResource;
    readonly why: string;
}

/** What a rule says about a resource that did not pass. */
export type Verdict = Finding | Skip;

type Extras = Pick<Finding, "consequence" | "handled" | "pods" | "volume" | "explains"> & {
    readonly container?: Container;
};

/** A finding of a cluster rule. @param text what is wrong, and the fix */
export function finding(resource: GraphResource, text: string): Finding {
    return { resource, message: `${nameOf(resource)}: ${text}` };
}

/** A finding of a workload rule. */
export function violation(resource: GraphResource, detail: string, fix: string, extras: Extras = {}): Finding {
    const { container, ...rest } = extras;
    const full = container === undefined ? detail : `container ${container.name}: ${detail}`;
    const message = `${nameOf(resource)}${container === undefined ? ":" : ","} ${full}; ${fix}`;
    return { resource, message, detail: full, fix, ...rest };
}

/** The skip of a resource; none without a reason. */
export function skipIf(resource: GraphResource, why: string | false | undefined): Verdict[] {
    return why ? [{ resource, why }] : [];
}

/** The reason for a skip, if the resource itself has the unknown value. */
export const UNKNOWN_VALUES = "has values that are not known yet";

/** For example `1 replica`. */
export function replicasText(replicas: number): string {
    return `${replicas} replica${replicas === 1 ? "" : "s"}`;
}
