import { Duration } from "../../../model/duration";
import type { Release } from "../../../model/release";
import type { ReleaseChange } from "../../../steps/release/releaseScripts";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errorLine";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { RollbackError } from "../../base/rollbackError";
import { DeadlineError, until } from "../../base/until";
import type { RunningComponents } from "../../cluster/releases";
import type { Report } from "../../cluster/report";
import { seeLeaderElsewhere } from "../../phases/etcd/moveLeaderAway";
import { rebootHost } from "../../phases/host/rebootHost";
import type { HostScope } from "../../phases/hostScope";
import { notedOwnWork, noteOwnWork } from "../../phases/node/ownWorkNote";
import type { HostWork, UpgradeContext } from "./settings";

type Scope = HostScope<UpgradeContext>;

/** In the notes: how the host is restarted, written before it is. */
const RESTART = "restart";
type Restart = "reboot" | "services" | "services restarted";

/** With kubelet's back-off, three restarts take about 40 s. A boot causes one or two. */
const CRASH_LOOP = 3;
/** How long no component may have restarted. */
const STEADY = Duration.seconds(5);

const workOf = ({ settings, host }: Scope): HostWork => settings.upgrade.hosts[host.name] as HostWork;
const reportTo =
    ({ progress }: Scope): Report =>
    (line) =>
        progress.report(line);
const changesRelease = (scope: Scope): boolean => workOf(scope).from !== undefined;
const restartOf = ({ notes }: Scope): Restart | undefined => notes.read(RESTART) as Restart | undefined;

function changeOf(scope: Scope): ReleaseChange {
    const { to } = scope.settings.upgrade;
    const { from = to, restarts } = workOf(scope);
    return { runId: scope.runId, from, to, restarts };
}

/** A script that has run to its end has left the host in a known state; one whose connection broke may still be running. */
function hasFailed(error: unknown): error is RemoteError {
    return error instanceof RemoteError && error.exit !== undefined;
}

/** Comes before the drain, so that a release that cannot be activated stops nothing. */
export const prepareRelease: Phase<Scope> = {
    name: "prepare-release",
    purpose: "check",
    title: ({ host }) => `back up the active release of ${host.name}, and prepare the staged one`,
    shouldRun: changesRelease,
    async run(scope) {
        const { host, ports } = scope;
        await ports.releases.prepare(host.name, changeOf(scope), reportTo(scope)).catch((error: unknown) => {
            if (!hasFailed(error)) throw error;
            throw new RefusedError(`upgrade of ${host.name}`, [errorLine(error)], "fix this, then run again");
        });
    },
    undo: (scope) => scope.ports.releases.rollBack(scope.host.name, scope.runId, [], reportTo(scope)),
};

/** Packages are never rolled back. */
export const installPackages: Phase<Scope> = {
    name: "install-packages",
    purpose: "change",
    title: ({ host }) => `install package updates on ${host.name}`,
    // Once the host is restarting, newer updates wait for the next upgrade.
    shouldRun: (scope) => workOf(scope).packages !== undefined && restartOf(scope) === undefined,
    run: (scope) =>
        scope.ports.releases.installUpdates(scope.host.name, workOf(scope).packages ?? "all", reportTo(scope)),
    undo: ({ host, ports }) => ports.releases.holdPackages(host.name),
};

/** Replaces files. The processes that serve keep their old binaries until the restart. */
export const activateRelease: Phase<Scope> = {
    name: "activate-release",
    purpose: "change",
    title: ({ host }) => `activate the staged release on ${host.name}`,
    shouldRun: changesRelease,
    async run(scope) {
        await scope.ports.releases
            .activate(scope.host.name, changeOf(scope), reportTo(scope))
            .catch((error: unknown) => {
                throw hasFailed(error) ? new RollbackError(errorLine(error)) : error;
            });
    },
    async undo(scope) {
        const { host, ports, runId } = scope;
        // A member that has never restarted still runs the previous release.
        const restarts = workOf(scope).restarts.filter((each) => each !== "etcd" || restartOf(scope) !== undefined);
        await ports.releases.rollBack(host.name, runId, restarts, reportTo(scope));
    },
};

/** Reboots the host, or restarts the services whose files have changed. */
export const restartHost: Phase<Scope> = {
    name: "restart",
    purpose: "change",
    title: ({ host }) => `reboot ${host.name}, or restart its services`,
    deadline: ({ settings }) => settings.deadlines.boot,
    async pending(scope) {
        if (restartOf(scope) === "reboot") return (await rebootHost.pending?.(scope)) ?? true;
        return restartOf(scope) !== "services restarted";
    },
    async run(scope) {
        const { host, ports, notes } = scope;
        if (restartOf(scope) === undefined)
            await notes.write(RESTART, (await isToReboot(scope)) ? "reboot" : "services");
        if (restartOf(scope) === "reboot") return rebootHost.run(scope);
        if (restartOf(scope) === "services restarted") return;
        const { restarts } = workOf(scope);
        await scope.confirmOut();
        if (restarts.includes("etcd")) await seeLeaderElsewhere(scope);
        if (restarts.length > 0) await ports.releases.restart(host.name, restarts, reportTo(scope));
        // Without a boot, containers that are still there are not stale.
        const ownWork = notedOwnWork(scope);
        if (ownWork !== undefined) await noteOwnWork(scope, { ...ownWork, containers: [] });
        await notes.write(RESTART, "services restarted");
    },
};

async function isToReboot(scope: Scope): Promise<boolean> {
    const { reboot } = workOf(scope);
    if (reboot !== "required") return reboot === "always";
    const isRequired = await scope.ports.hosts.rebootRequired(scope.host.name);
    if (isRequired === undefined)
        scope.progress.warn("it cannot report whether it needs a reboot, and is not rebooted");
    return isRequired === true;
}

/** Every component is healthy, has the new version and is not restarting; a control plane's API server also passes the canary. */
export const verifyRelease: Phase<Scope> = {
    name: "verify-release",
    purpose: "proof",
    title: ({ host }) => `verify the versions and health of the components of ${host.name}`,
    shouldRun: (scope) => workOf(scope).restarts.length > 0,
    deadline: ({ settings }) => settings.deadlines.ready,
    async run(scope) {
        const failure = await verificationFailure(scope);
        if (failure === "") return;
        if (workOf(scope).isIrreversible)
            throw new Error(`${failure}; it is not rolled back, because etcd may have upgraded its data`);
        throw changesRelease(scope)
            ? new RollbackError(`${scope.host.name} was rolled back: ${failure}`)
            : new Error(failure);
    },
};

/** Empty on success. A crash loop ends the wait early. */
async function verificationFailure(scope: Scope): Promise<string> {
    const { host, ports, settings } = scope;
    const watch = watchRestarts(() => ports.clock.monotonic());
    let looping: readonly string[] = [];
    const observe = async (): Promise<readonly string[]> => {
        const running = await ports.releases.running(host.name);
        const restarts = watch(running.restarts);
        looping = restarts.looping;
        const wrong = [...looping, ...running.unhealthy, ...otherVersions(running, settings.upgrade.to)];
        if (wrong.length > 0) return wrong;
        if (!restarts.isSteady) return [`a component has restarted within the last ${STEADY}`];
        if (host.role === "control-plane") await ports.releases.canary(host.name);
        return [];
    };
    try {
        const wrong = await until({
            what: `the components of ${host.name} to be healthy`,
            deadline: settings.deadlines.ready,
            clock: ports.clock,
            observe: () =>
                observe().catch((error: unknown) => {
                    if (error instanceof RemoteError) return [errorLine(error)];
                    throw error;
                }),
            satisfied: (found) => found.length === 0 || looping.length > 0,
            describe: (found) => found.join("; "),
            report: reportTo(scope),
        });
        return wrong.join("; ");
    } catch (error) {
        if (error instanceof DeadlineError) return error.message;
        throw error;
    }
}

function otherVersions({ versions }: RunningComponents, to: Release): string[] {
    return versions
        .filter(({ key, version }) => version !== to[key])
        .map(({ component, key, version }) => `${component} is ${version}, expected ${to[key]}`);
}

type Counts = RunningComponents["restarts"];

/** Compares each count with the first and the last one that was seen. Keys vanish when kubelet removes old logs. */
function watchRestarts(now: () => number): (counts: Counts) => { looping: string[]; isSteady: boolean } {
    let first: Counts = {};
    let last: Counts = {};
    let changedAt = now();
    return (counts) => {
        if (Object.keys(counts).some((key) => counts[key] !== last[key])) changedAt = now();
        [first, last] = [{ ...counts, ...first }, counts];
        const looping = Object.entries(counts)
            .filter(([key, count]) => count - (first[key] ?? 0) >= CRASH_LOOP)
            .map(
                ([key]) =>
                    `${key.split("/").at(-1)} is crash-looping (see ${key.includes("/") ? key : `journalctl -u ${key}`})`,
            );
        return { looping, isSteady: now() - changedAt >= STEADY.milliseconds };
    };
}
