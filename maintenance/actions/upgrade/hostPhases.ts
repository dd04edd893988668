import { layoutOf } from "../../../model/hostLayout";
import { isNode } from "../../../model/hosts";
import { minorDistance } from "../../../model/release";
import type { KubeletChange } from "../../../steps/kubelet/stagedSettings";
import { bypassesLocalBalancer, type ReleaseChange, type Service } from "../../../steps/release/releaseScripts";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errorLine";
import { LockLostError } from "../../base/lockErrors";
import type { Failures, Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { RollbackError } from "../../base/rollbackError";
import { DeadlineError } from "../../base/until";
import type { Report } from "../../cluster/report";
import { distributionOf } from "../../distributions/distribution";
import { releaseAddress } from "../../phases/address/releaseAddress";
import { stopApiServer } from "../../phases/apiServer/stopApiServer";
import { verify } from "../../phases/verify";
import { ensureNotLeader, moveLeaderAway, runsMember } from "../../phases/etcd/moveLeaderAway";
import { requireQuorumWithout } from "../../phases/lastChecks";
import { rebootHost } from "../../phases/host/rebootHost";
import type { StopOptions } from "../../cluster/hosts";
import type { HostContext, HostScope } from "../../phases/hostScope";
import { notedLocalPods, noteLocalPods } from "../../phases/node/localPodsNote";
import { uncordon } from "../../phases/node/uncordon";
import { withoutStaticEndpoints } from "../../phases/pods/leaveServices";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { type HostWork, targetRelease, type UpgradeContext } from "./settings";
import { verificationFailure } from "./verification";
import { vipOf } from "../../endpoints/design";

type Scope = HostScope<UpgradeContext>;

/** In the notes: how the host is restarted, written before it is. */
const RESTART = "restart";
/** In the notes of the last member to get a new etcd minor version: its boot ID before the activation. */
const BOOT_BEFORE = "boot-id-before-activation";
/** In the notes, written before the node is uncordoned. */
const UNCORDONED = "uncordoned";
type Restart = "reboot" | "services" | "services restarted";

const workOf = ({ settings, host }: Scope): HostWork => settings.upgrade.hosts[host.name] as HostWork;
const reportTo =
    ({ progress }: Scope): Report =>
    (line) =>
        progress.report(line);
const changesRelease = (scope: Scope): boolean => workOf(scope).from !== undefined;
const hasKubeletFields = (scope: Scope): boolean => workOf(scope).kubeletFields !== undefined;
const restartOf = ({ notes }: Scope): Restart | undefined => notes.read(RESTART) as Restart | undefined;

/** The units whose binaries or configuration the run replaces on the host. */
export function replacedUnits(scope: Scope): readonly string[] {
    if (!changesRelease(scope) && !hasKubeletFields(scope)) return [];
    return scope.settings.upgrade.kubeadm ? ["kubelet"] : ["kubelet", "containerd"];
}

function changeOf(scope: Scope): ReleaseChange {
    const to = targetRelease(scope.settings);
    const { from = to, restarts } = workOf(scope);
    return { runId: scope.runId, from, to, restarts, etcdTag: scope.settings.upgrade.kubeadm?.etcdTag };
}

/** A kubelet of another minor version derives new UIDs from unchanged manifests. */
function recreatesStaticPods(scope: Scope): boolean {
    if (!changesRelease(scope)) return false;
    const { from, to } = changeOf(scope);
    return minorDistance(from.kubernetes, to.kubernetes) !== 0;
}

/** The services to restart. A recreated etcd pod would crash-loop until the first one has stopped. */
function servicesToRestart(scope: Scope): readonly Service[] {
    const { restarts } = workOf(scope);
    const hasEtcdPod = isNode(scope.host) && runsMember(scope) && layoutOf(scope.host).etcdUnit === undefined;
    return hasEtcdPod && recreatesStaticPods(scope) && !restarts.includes("etcd") ? [...restarts, "etcd"] : restarts;
}

function kubeletChangeOf(scope: Scope): KubeletChange {
    const { runId, from, to } = changeOf(scope);
    return { runId, hasNewReleaseSettings: from.kubeletSettings !== to.kubeletSettings };
}

/** A script that has run to its end has left the host in a known state; one whose connection broke may still be running. */
function hasFailed(error: unknown): error is RemoteError {
    return error instanceof RemoteError && error.exit !== undefined;
}

/** The error for a release or kubelet settings that have failed on the host: a RollbackError wherever a rollback is possible. */
function releaseFailure(scope: Scope, why: string): Error {
    const keepsEtcd = workOf(scope).isIrreversible && restartOf(scope) !== undefined;
    if (keepsEtcd && !rollsBackAroundEtcd(scope))
        return new Error(`${why}; it is not rolled back, because etcd may have upgraded its data`);
    const canRollBack = changesRelease(scope) || hasKubeletFields(scope);
    if (canRollBack && scope.notes.read(UNCORDONED) !== undefined)
        return new Error(
            `${why}; it is not rolled back, because it has passed this check before and may run pods again`,
        );
    if (!canRollBack) return new Error(why);
    const except = keepsEtcd ? `, except for etcd ${changeOf(scope).to.etcd}, which may have upgraded its data` : "";
    return new RollbackError(`${scope.host.name} was rolled back${except}: ${why}`);
}

/** In a stack, a new etcd minor version has an upgrade of its own, and a host's release is one unit. */
const rollsBackAroundEtcd = ({ settings }: Scope): boolean => settings.upgrade.kubeadm !== undefined;

function rethrowAsReleaseFailure(scope: Scope): (error: unknown) => never {
    return (error) => {
        throw hasFailed(error) ? releaseFailure(scope, errorLine(error)) : error;
    };
}

/** Whether the last member may have started its new etcd minor version, which upgrades the data of all members. */
async function hasStartedNewEtcd(scope: Scope): Promise<boolean> {
    const before = scope.notes.read(BOOT_BEFORE);
    if (before === undefined) return false;
    return restartOf(scope) !== undefined || (await scope.ports.hosts.bootId(scope.host.name)) !== before;
}

/** Restores the files that the run has replaced, and restarts nothing. */
async function restoreFiles(scope: Scope): Promise<void> {
    if (!changesRelease(scope)) return;
    const keepsEtcd = await hasStartedNewEtcd(scope);
    if (keepsEtcd && !rollsBackAroundEtcd(scope)) return;
    await scope.ports.releases.rollBack(scope.host.name, scope.runId, [], scope.progress, keepsEtcd);
}

/** For a phase whose undo starts kubelet, which must not read the configuration that {@link prepareRelease} has written. */
function restoringFilesFirst(phase: Phase<Scope>): Phase<Scope> {
    return {
        ...phase,
        async undo(scope) {
            await restoreFiles(scope);
            await phase.undo?.(scope);
        },
    };
}

/** A release that may already have started is rolled back only by the undo of {@link activateRelease}. */
export function stopApiServerForUpgrade(options: Pick<StopOptions, "withIngress" | "keepsNodeReady">): Phase<Scope> {
    const hasPreparedRelease = (scope: Scope): boolean =>
        changesRelease(scope) && restartOf(scope) === undefined && scope.notes.read(BOOT_BEFORE) === undefined;
    return restoringFilesFirst(stopApiServer({ ...options, hasPreparedRelease }));
}

/** For `catch`, before the host has left service. */
function refuseHost({ host }: Scope): (error: unknown) => never {
    return (error) => {
        if (!hasFailed(error)) throw error;
        throw new RefusedError(`upgrade of ${host.name}`, [errorLine(error)], "fix this, then run again");
    };
}

/** Comes before the drain, so that a release that cannot be activated stops nothing. */
export const prepareRelease: Phase<Scope> = {
    name: "prepare-release",
    purpose: "check",
    title: ({ host }) => `back up the active release of ${host.name}, and prepare the staged one`,
    shouldRun: changesRelease,
    async run(scope) {
        const { host, ports } = scope;
        await ports.releases.prepare(host.name, changeOf(scope), scope.progress).catch(refuseHost(scope));
    },
    undo: restoreFiles,
};

/** Once the host is restarting, newer updates wait for the next upgrade. */
export const installsPackages = (scope: Scope): boolean =>
    workOf(scope).packages !== undefined && restartOf(scope) === undefined;

/** Comes before the drain, so that a repository's outage never affects a host that is out of service. */
export const downloadPackages: Phase<Scope> = {
    name: "download-packages",
    purpose: "check",
    title: ({ host }) => `download package updates on ${host.name}`,
    shouldRun: installsPackages,
    async run(scope) {
        const { host, ports, progress } = scope;
        await ports.packages.download(host.name, workOf(scope).packages ?? "all", progress).catch(refuseHost(scope));
    },
};

/** Packages are never rolled back. */
export const installPackages: Phase<Scope> = {
    name: "install-packages",
    purpose: "change",
    keepsServing: true,
    title: ({ host }) => `install package updates on ${host.name}`,
    shouldRun: installsPackages,
    async run(scope) {
        // The member may have won an election while the VIP moved.
        if (moveLeaderAway.shouldRun?.(scope)) await moveLeaderAway.run(scope);
        await scope.ports.packages.install(scope.host.name, workOf(scope).packages ?? "all", scope.progress);
    },
    undo: ({ host, ports }) => ports.packages.hold(host.name),
};

/** Since the restart, the member may have become the leader, and the API server may have returned to rotation. */
async function withdrawForRollback(scope: Scope, restarts: readonly Service[]): Promise<void> {
    const warn = (error: unknown): void => {
        if (error instanceof LockLostError) throw error;
        scope.progress.warn(`${errorLine(error)}; rolling back anyway`);
    };
    if (restarts.includes("etcd")) await ensureNotLeader(scope).catch(warn);
    if (restarts.includes("control-plane") && withdrawApi.shouldRun?.(scope)) await withdrawApi.run(scope).catch(warn);
}

/** A kubelet that starts with other settings may reject or restart static pods, too. */
function mayRestartMember(scope: Scope): boolean {
    return runsMember(scope) && changesKubelet(scope);
}

function changesKubelet(scope: Scope): boolean {
    const hasNewSettings = changesRelease(scope) && kubeletChangeOf(scope).hasNewReleaseSettings;
    return isNode(scope.host) && (hasKubeletFields(scope) || hasNewSettings);
}

/**
 * Comes before {@link activateRelease}, so that it is rolled back last: kubelet then starts with the previous release, and without
 * state that it wrote with the new settings.
 */
export const activateKubeletSettings: Phase<Scope> = restoringFilesFirst({
    name: "activate-kubelet-settings",
    purpose: "change",
    title: ({ host }) => `activate the staged kubelet settings on ${host.name}`,
    shouldRun: changesKubelet,
    async run(scope) {
        await scope.ports.releases
            .activateKubelet(scope.host.name, kubeletChangeOf(scope), scope.progress)
            .catch(rethrowAsReleaseFailure(scope));
    },
    async undo(scope) {
        if (scope.host.role === "control-plane" && restartOf(scope) !== undefined)
            await withdrawForRollback(scope, mayRestartMember(scope) ? ["etcd", "control-plane"] : ["control-plane"]);
        await scope.ports.releases.rollBackKubelet(scope.host.name, kubeletChangeOf(scope), scope.progress);
    },
});

/** Replaces files. The processes that serve keep their old binaries until the restart. */
export const activateRelease: Phase<Scope> = {
    name: "activate-release",
    purpose: "change",
    title: ({ host }) => `activate the staged release on ${host.name}`,
    shouldRun: changesRelease,
    async run(scope) {
        const { host, ports, notes } = scope;
        if (workOf(scope).isIrreversible && notes.read(BOOT_BEFORE) === undefined)
            await notes.write(BOOT_BEFORE, await ports.hosts.bootId(host.name));
        await scope.ports.releases
            .activate(scope.host.name, changeOf(scope), scope.progress)
            .catch(rethrowAsReleaseFailure(scope));
    },
    async undo(scope) {
        const { host, ports, runId } = scope;
        const keepsEtcd = await hasStartedNewEtcd(scope);
        if (keepsEtcd && !rollsBackAroundEtcd(scope)) {
            scope.progress.warn("it keeps the new release: it has rebooted, and etcd may have upgraded its data");
            return ports.releases.activate(host.name, changeOf(scope), scope.progress);
        }
        // A member that has never restarted still runs the previous release.
        const hasRestarted = keepsEtcd || restartOf(scope) !== undefined;
        const restarts = servicesToRestart(scope).filter((each) => each !== "etcd" || hasRestarted);
        await withdrawForRollback(scope, restarts);
        await ports.releases.rollBack(host.name, runId, restarts, scope.progress, keepsEtcd);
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
        const restarts = servicesToRestart(scope);
        await scope.confirmOut();
        // A control plane's pods have left their Services before its API server stopped.
        const withdrawsPods = host.role === "worker" && recreatesStaticPods(scope);
        const restart = async (): Promise<void> => {
            if (restarts.includes("etcd") || mayRestartMember(scope)) {
                await ensureNotLeader(scope);
                if (withdrawsPods) await requireQuorumWithout(scope);
            }
            if (restarts.length === 0) return;
            await ports.releases.restart(host.name, restarts, reportTo(scope)).catch(rethrowAsReleaseFailure(scope));
        };
        await (withdrawsPods ? withoutStaticEndpoints(scope, restart) : restart());
        // No boot starts the daemon again. One whose VIP needs the API server starts only after the verification.
        const needsApi = vipOf(scope.inventory)?.movesBefore.includes("api-stop");
        if (distributionOf(scope.inventory).stopsVipDaemon && !needsApi && releaseAddress.shouldRun?.(scope))
            await releaseAddress.run(scope);
        // Without a boot, containers that are still there are not stale.
        const nodeLocalPods = notedLocalPods(scope);
        if (nodeLocalPods !== undefined) await noteLocalPods(scope, { ...nodeLocalPods, containers: [] });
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

/**
 * Every component is healthy, has the new version and is not restarting. A control plane's API server also passes the canary, and a new
 * controller manager and scheduler work as leaders.
 */
export const verifyRelease: Phase<Scope> = {
    name: "verify-release",
    purpose: "proof",
    title: ({ host }) => `verify the versions and health of the components of ${host.name}`,
    shouldRun: (scope) => workOf(scope).restarts.length > 0,
    deadline: ({ settings }) => settings.deadlines.ready,
    async run(scope) {
        if (scope.settings.upgrade.to === undefined)
            return verify(scope, `the API server of ${scope.host.name} to be ready`, () => apiServerFailures(scope));
        const failure = await verificationFailure(scope);
        if (failure !== "") throw releaseFailure(scope, failure);
        const { from, to } = changeOf(scope);
        if (scope.host.role === "control-plane" && from.kubernetes !== to.kubernetes)
            await scope.ports.releases
                .verifyLeaders(scope.host.name, scope.progress)
                .catch(rethrowAsReleaseFailure(scope));
    },
    // A release that fails its verification is rolled back, so it keeps no host out of service.
    trial: async (context) =>
        context.settings.upgrade.to === undefined && context.host.role === "control-plane"
            ? apiServerFailures(context)
            : {},
};

/** Without a release there are no versions to verify, and only a control plane has services to restart. */
async function apiServerFailures({ host, ports }: HostContext): Promise<Failures> {
    const why = await ports.hosts.unreadyApiServer(host.name);
    return why === "" ? {} : { "API server": why };
}

/** The load balancer prefers the node's own API server, which is ready by now. */
export const useLocalBalancer: Phase<Scope> = {
    name: "use-local-balancer",
    purpose: "change",
    title: ({ host }) => `reconnect the kubelet of ${host.name} to its node-local load balancer`,
    shouldRun: (scope) => changesRelease(scope) && bypassesLocalBalancer(scope.inventory, scope.host, changeOf(scope)),
    run: (scope) =>
        scope.ports.releases.useLocalBalancer(scope.host.name, reportTo(scope)).catch(rethrowAsReleaseFailure(scope)),
};

/** A check whose timeout rolls a new release back. Only for checks that come before the host's return to rotation. */
export function orRollBack(check: Phase<Scope>): Phase<Scope> {
    return {
        ...check,
        run: (scope) =>
            check.run(scope).catch((error: unknown) => {
                throw error instanceof DeadlineError ? releaseFailure(scope, error.message) : error;
            }),
    };
}

/** A resumed run repeats the checks before it, but no longer rolls the node back: that would need another drain. */
export const uncordonVerified: Phase<Scope> = {
    ...uncordon,
    async run(scope) {
        await scope.notes.write(UNCORDONED, "true");
        await uncordon.run(scope);
    },
};
