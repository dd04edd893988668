import { Duration } from "../../../model/duration";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import { StoredFormatError } from "../../../model/storedFormat";
import type { Reporter } from "../../ports/report";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { DeadlineError, until } from "../../base/until";
import { ownership, foreignHostWarning } from "./ownership";
import type { HostState, ReadStoredState } from "./hostState";

// Finds the control planes whose API server can be used to remove a host.

/** At least one control plane with a ready API server. */
export type Serving = readonly [LeavingHost, ...LeavingHost[]];

/** The control planes through which a host can be removed, and why the others cannot be used. */
export interface ServingControlPlanes {
    readonly serving: Serving | undefined;
    readonly seen: readonly string[];
    /** Whether the cluster does not exist yet: all control planes are reachable, and none belongs to a cluster. */
    readonly isNew: boolean;
    /** A reachable control plane of this cluster is not ready, but may be soon. */
    readonly mayServe: boolean;
}

/** The part of a request that names the cluster and its control planes. */
type Request = Pick<HostLeaveRequest, "cluster" | "controlPlanes"> & { readonly host?: LeavingHost };

export interface ServingReadings {
    readonly storedState: ReadStoredState;
    /** Why a control plane's API server is not ready; undefined when it is. */
    readonly whyUnready: (host: LeavingHost) => Promise<string | undefined>;
}

/** The clock and the progress output of a wait. */
export interface WaitContext {
    readonly clock: Clock;
    readonly progress: Reporter;
}

/** Longer than the API is down during the reboot of a single control plane, or during an etcd election. */
export const API_DEADLINE = Duration.seconds(60);

/**
 * Polls for up to a minute until a control plane serves. At the timeout, reports it and returns the last result.
 * @param shouldWait whether the current result gives a reason to keep waiting
 */
export async function awaitServing(
    request: Request,
    readings: ServingReadings,
    { clock, progress }: WaitContext,
    shouldWait: (seen: ServingControlPlanes) => boolean,
): Promise<ServingControlPlanes> {
    let last: ServingControlPlanes | undefined;
    try {
        return await until({
            what: "an API server of the cluster",
            deadline: API_DEADLINE,
            clock,
            observe: async () => (last = await servingControlPlanes(request, readings)),
            satisfied: (seen) => seen.serving !== undefined || !shouldWait(seen),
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
 * This cluster's control planes with a ready API server, in request order, without the host that is being removed. The
 * request may also list a host that failed its preflight checks and serves another cluster's API.
 */
async function servingControlPlanes(
    { host: leaving, cluster, controlPlanes }: Request,
    { storedState, whyUnready }: ServingReadings,
): Promise<ServingControlPlanes> {
    const candidates = controlPlanes.filter(({ name }) => name !== leaving?.name);
    const readings = await Promise.all(
        candidates.map(async (host) => {
            let isNew = false;
            let mayServe = false;
            try {
                const found = await storedState(host);
                const owner = ownership(host, found, cluster);
                isNew = owner.kind === "foreign" || !found.isFormed;
                if (owner.kind === "foreign")
                    return { host, isNew, mayServe, why: foreignHostWarning(host, owner.what) };
                mayServe = found.isFormed;
                const why = await whyUnready(host);
                return { host, isNew, mayServe, why: why && `${host.name}: ${why}` };
            } catch (error) {
                if (error instanceof StoredFormatError) throw error;
                return { host, isNew, mayServe, why: errorLine(error) };
            }
        }),
    );
    const [first, ...others] = readings.filter(({ why }) => why === undefined).map(({ host }) => host);
    return {
        serving: first && [first, ...others],
        seen: readings.map(({ why }) => why).filter((why) => why !== undefined),
        isNew: readings.every(({ isNew }) => isNew),
        mayServe: readings.some(({ mayServe }) => mayServe),
    };
}

/**
 * Whether the cluster is already destroyed: control planes respond, and none has any of its state. A control plane with
 * another cluster's marker counts too, unless the host that is being removed still belongs to this cluster, which
 * suggests a wrong address.
 */
export async function clusterIsGone(
    { host, cluster, controlPlanes }: HostLeaveRequest,
    state: HostState,
    storedState: ReadStoredState,
): Promise<boolean> {
    const others = controlPlanes.filter(({ name }) => name !== host.name);
    const isEmpty = async (candidate: LeavingHost): Promise<boolean> => {
        const found = await storedState(candidate);
        const { kind } = ownership(candidate, found, cluster);
        return kind === "clean" || (kind === "foreign" && found.mark !== undefined && state !== "installed");
    };
    const answers = await Promise.all(others.map((candidate) => isEmpty(candidate).catch(() => undefined)));
    return answers.includes(true) && !answers.includes(false);
}
