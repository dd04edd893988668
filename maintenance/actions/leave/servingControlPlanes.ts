import { Duration } from "../../../model/duration";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import { StoredFormatError } from "../../../model/storedFormat";
import type { HostProgress } from "../../phases/hostScope";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { DeadlineError, until } from "../../base/until";
import { ownership, untouched } from "./ownership";
import type { HostState, Traces } from "./hostState";

/** Control planes through which a host can be taken out, and what is the matter with the others. */
export interface Serving {
    readonly serving: readonly LeavingHost[];
    readonly seen: readonly string[];
    /** All of them answer, and none belongs to a cluster that was brought up: there is none yet. */
    readonly isNew: boolean;
    /** One of them is in this cluster, answers, and does not serve right now: it may in a moment. */
    readonly mayServe: boolean;
}

/** Who is asked for control planes that serve. */
type Request = Pick<HostLeaveRequest, "cluster" | "controlPlanes"> & { readonly host?: LeavingHost };

export interface ServingReadings {
    readonly traces: Traces;
    /** Why a control plane's API server is not ready; empty when it is. */
    readonly whyUnready: (host: LeavingHost) => Promise<string>;
}

/** Who is told while something is waited for, and how time passes. */
export interface Waiting {
    readonly clock: Clock;
    readonly progress: HostProgress;
}

/** Longer than a control plane's reboot keeps its API server away, where it is the only one, or an election of etcd's all of them. */
export const API_DEADLINE = Duration.seconds(60);

/**
 * Asks again for up to a minute while none serves. When the time is over, that is told and what was seen last returned.
 * @param isWorthIt whether one may serve soon, as seen now
 */
export async function awaitServing(
    request: Request,
    looks: ServingReadings,
    { clock, progress }: Waiting,
    isWorthIt: (seen: Serving) => boolean,
): Promise<Serving> {
    let last: Serving | undefined;
    try {
        return await until({
            what: "an API server of the cluster",
            deadline: API_DEADLINE,
            clock,
            observe: async () => (last = await servingControlPlanes(request, looks)),
            satisfied: (seen) => seen.serving.length > 0 || !isWorthIt(seen),
            describe: ({ seen }) => seen.join("; "),
            report: (line) => progress.report(line),
        });
    } catch (error) {
        if (!(error instanceof DeadlineError) || last === undefined) throw error;
        progress.warn(error.message);
        return last;
    }
}

/**
 * The control planes, beside a host that leaves, that are this cluster's and whose own API servers are ready, in the order of the
 * request. One that was refused stands in the request too: its API serves, but somebody else's cluster.
 */
async function servingControlPlanes(
    { host: leaving, cluster, controlPlanes }: Request,
    { traces, whyUnready }: ServingReadings,
): Promise<Serving> {
    const asked = controlPlanes.filter(({ name }) => name !== leaving?.name);
    const looks = await Promise.all(
        asked.map(async (host) => {
            let isNew = false;
            let mayServe = false;
            try {
                const found = await traces(host);
                const owner = ownership(host, found, cluster);
                isNew = owner.kind === "foreign" || !found.isFormed;
                if (owner.kind === "foreign") return { host, isNew, mayServe, why: untouched(host, owner.what) };
                mayServe = found.isFormed;
                const why = await whyUnready(host);
                return { host, isNew, mayServe, why: why && `${host.name}: ${why}` };
            } catch (error) {
                if (error instanceof StoredFormatError) throw error;
                return { host, isNew, mayServe, why: errorLine(error) };
            }
        }),
    );
    return {
        serving: looks.filter(({ why }) => why === "").map(({ host }) => host),
        seen: looks.map(({ why }) => why).filter((why) => why !== ""),
        isNew: looks.every(({ isNew }) => isNew),
        mayServe: looks.some(({ mayServe }) => mayServe),
    };
}

/**
 * True when control planes answer and none has anything of the cluster: it was destroyed before. One that others have marked
 * has nothing of it either; but while the host itself is ours, it is more likely a wrong address.
 */
export async function clusterIsGone(
    { host, cluster, controlPlanes }: HostLeaveRequest,
    state: HostState,
    traces: Traces,
): Promise<boolean> {
    const others = controlPlanes.filter(({ name }) => name !== host.name);
    const answers = await Promise.allSettled(
        others.map(async (candidate) => {
            const found = await traces(candidate);
            const { kind } = ownership(candidate, found, cluster);
            return kind === "clean" || (kind === "foreign" && found.mark !== undefined && state !== "installed");
        }),
    );
    const emptied = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
    return emptied.length > 0 && emptied.every((isEmpty) => isEmpty);
}
