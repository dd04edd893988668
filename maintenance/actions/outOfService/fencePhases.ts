import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import { ageOf, readClock } from "../../base/clock";
import { errorLine, RefusedError, unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { shortList } from "../../base/shortList";
import { DeadlineError } from "../../base/until";
import type { Fence } from "../../ports/drains";
import { PowerError, updatePowerRecord } from "../../ports/power";
import type { HostSequence } from "../../engine/action";
import { awaitNonePending, retryUntilAccepted } from "../../phases/waits";
import type { HostScope, RollingContext } from "../../phases/hostScope";
import type { RunSettings } from "../../phases/runSettings";
import { apiBehindBalancers, behindBalancers } from "../../phases/traffic/behindBalancers";
import { readFence, recordFence } from "../../rolling/drainRecord";
import { liveness, signsOfHealth, signsOfLife, unreachableOthers } from "./liveness";
import { byHandAdvice } from "./powerChecks";
import { mayBeBooting } from "./powerOn";

// The phases of `quorate fence`. The out-of-service taint is set only once the host is confirmed to be off, because on
// a running host it can corrupt volumes.

/** The settings of a `quorate fence` run, as decided by its plan. */
export interface FenceSettings extends RunSettings {
    readonly drain: { readonly by: string; readonly reason?: string | undefined };
    readonly fence: Pick<Fence, "method" | "unattended" | "settingsHash">;
    readonly isVerified: boolean;
    /** Whether the plan has shown that the host responds. */
    readonly hasResponded: boolean;
    /** A repair waits for a host that is booting; a fence turns it off. */
    readonly isRepair: boolean;
    /** Whether a stopped run has taken the host out of service. That run returns it to service when it is resumed. */
    readonly isInRun: boolean;
    /** The PVCs of the pods that the taint deletes. */
    readonly claims: readonly string[];
}

/** The context of `quorate fence`. */
export type FenceContext = RollingContext & { readonly settings: FenceSettings };

type Scope = HostScope<FenceContext>;

/** How long a host may keep responding after it was powered off. */
const POWER_OFF_TIMEOUT = Duration.seconds(90);

const isOfNode = ({ host }: Scope): boolean => isNode(host);

/** @throws RefusedError if the host shows a sign of life that the plan did not */
async function refuseIfRecovered(scope: Scope, next: string): Promise<void> {
    const { host, settings, action } = scope;
    const wait = { what: `the state of ${host.name}`, deadline: settings.deadlines.ready };
    const alive = await retryUntilAccepted(scope, wait, () => liveness(scope));
    const signs = settings.hasResponded || alive.node?.ready ? signsOfHealth(alive) : alive.responses;
    if (signs.length > 0) throw new RefusedError(`${action.noun} of ${host.name}`, signs, next);
}

const stillDead: Phase<Scope> = {
    name: "still-dead",
    purpose: "check",
    title: ({ host }) => `check that ${host.name} has not recovered`,
    async run(scope) {
        const { host, ports, settings, action } = scope;
        await refuseIfRecovered(scope, "nothing was changed");
        if (!settings.isRepair || !mayBeBooting(await readFence(scope), ports.clock, settings.deadlines.boot)) return;
        const found = "it has been turned on, and may be booting";
        throw new RefusedError(`${action.noun} of ${host.name}`, [found], "run the command again to wait for it");
    },
};

/** The record comes first: whatever happens next, `quorate status` shows the host, and `quorate undrain` returns it. */
const declareDead: Phase<Scope> = {
    name: "declare-dead",
    purpose: "change",
    title: ({ host }) => `record ${host.name} as dead, and cordon it if it is a node`,
    async run(scope) {
        const { host, ports, settings, runId } = scope;
        const retry = (what: string, change: () => Promise<void>) =>
            retryUntilAccepted(scope, { what, deadline: settings.deadlines.ready }, change);
        const repairedAt = ports.clock.now().toISOString();
        await recordFence(scope, { ...settings.fence, stage: "declared" });
        if (settings.fence.unattended)
            await retry("the repair to be recorded", () => updatePowerRecord(ports.power, host.name, { repairedAt }));
        if (isNode(host) && (await ports.nodes.node(host.name)))
            await retry(`${host.name} to be cordoned`, () => ports.nodes.cordon(host.name, runId, { exclude: true }));
    },
};

/**
 * Takes the dead host out of rotation, so that it gets no requests while it boots. A failure is only a warning, because
 * health checks already exclude it.
 */
const withdrawDead: Phase<Scope> = {
    name: "withdraw-dead",
    purpose: "traffic",
    title: ({ host }) => `take ${host.name} out of rotation`,
    shouldRun: (scope) => !scope.settings.isInRun && (behindBalancers(scope) || apiBehindBalancers(scope)),
    async run(scope) {
        const { host, ports, progress } = scope;
        const warn = (error: unknown): void =>
            progress.warn(`it may get requests as soon as it boots: ${unlessLockLost(error)}`);
        if (behindBalancers(scope)) await ports.balancers.setIngress(host.name, "maint").catch(warn);
        if (apiBehindBalancers(scope)) await ports.balancers.setApi(host.name, "drain").catch(warn);
    },
};

const powerOff: Phase<Scope> = {
    name: "power-off",
    purpose: "change",
    title: ({ host }) => `turn ${host.name} off with its fence agent`,
    shouldRun: ({ settings }) => settings.fence.method === "agent",
    isFinal: true,
    async run(scope) {
        const { host, ports, settings } = scope;
        // The phases since the last check may have retried for minutes.
        await refuseIfRecovered(scope, `its power was not cut; \`quorate undrain ${host.name}\` returns it to service`);
        await ports.power.off(host.name).catch((error: unknown) => {
            throw error instanceof PowerError ? notOff(scope, error.message) : error;
        });
        const victims = settings.isVerified ? [] : await unreachableOthers(scope);
        if (victims.length === 0) return;
        // Do not restore the power if an earlier fence has tainted the node: should the settings be right after all, it
        // would start with that taint.
        const isTainted = isNode(host) && (await ports.nodes.node(host.name))?.outOfService === true;
        const restored = isTainted ? "it stays off" : await restorePower(scope);
        throw notOff(
            scope,
            `${shortList(victims)} stopped responding, so the settings may control that host; ${restored}`,
        );
    },
};

function restorePower({ host, ports }: Scope): Promise<string> {
    return ports.power.on(host.name).then(
        () => "the power is on again",
        (error: unknown) => `it stays off (${errorLine(error)})`,
    );
}

/** The only place that sets the taint. Each attempt first confirms that the host is off, because earlier results may be stale. */
const taint: Phase<Scope> = {
    name: "confirm-off",
    purpose: "change",
    title: ({ host }) => `confirm that ${host.name} is off, and add the out-of-service taint if it is a node`,
    deadline: () => POWER_OFF_TIMEOUT,
    async run(scope) {
        const { host, ports, settings } = scope;
        const missing = async (): Promise<readonly string[]> => {
            const start = readClock(ports.clock);
            const [alive, power] = await Promise.all([
                liveness(scope),
                settings.fence.method === "agent" ? ports.power.status(host.name) : "off",
            ]);
            const signs = [...signsOfLife(alive), ...(power === "on" ? ["its fence agent reports that it is on"] : [])];
            if (signs.length > 0) return signs;
            await recordFence(scope, {
                ...settings.fence,
                stage: "off",
                ...(alive.node?.bootId && { bootId: alive.node.bootId }),
            });
            if (ageOf(start, ports.clock) > POWER_OFF_TIMEOUT.milliseconds)
                return ["the confirmation has taken too long"];
            if (alive.node) await ports.nodes.setOutOfService(host.name, true);
            return [];
        };
        await awaitNonePending(scope, { what: `${host.name} to be off`, deadline: POWER_OFF_TIMEOUT, missing }).catch(
            (error: unknown) => {
                throw error instanceof DeadlineError ? notOff(scope, error.lastObservation) : error;
            },
        );
    },
};

function notOff({ host }: Scope, why: string): Error {
    return new Error(`${why}; ${host.name} stays out of service, and its pods are not released: ${byHandAdvice(host)}`);
}

/** Kubernetes' pod garbage collector runs every 20 s. DaemonSet pods do not matter, because no other node takes them over. */
const podsReleased: Phase<Scope> = {
    name: "pods-released",
    purpose: "pods",
    title: ({ host }) => `wait until the pods of ${host.name} are deleted, and their volumes are detached`,
    shouldRun: isOfNode,
    deadline: ({ settings }) => settings.deadlines.drain,
    async run(scope) {
        const { host, ports, settings } = scope;
        await awaitNonePending(scope, {
            what: `Kubernetes to release the pods of ${host.name}, which is off and tainted`,
            deadline: settings.deadlines.drain,
            async missing() {
                const { leaving } = await ports.nodes.strandedPods(host.name);
                if (leaving.length > 0) return leaving.map((pod) => `pod ${pod} still exists`);
                const volumes = await ports.nodes.volumesAttached(host.name, settings.claims);
                return volumes.map((volume) => `volume ${volume} is still attached`);
            },
        });
    },
};

/** What `quorate fence` does with a host of any role. Nothing is rolled back, because the host is dead either way. */
export const FENCE_SEQUENCE: HostSequence<FenceContext> = {
    away: [[stillDead], [declareDead], [withdrawDead], [powerOff]],
    change: taint,
    back: [[podsReleased]],
};
