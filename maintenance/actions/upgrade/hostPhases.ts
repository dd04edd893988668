import { layoutOf } from "../../../model/hostLayout";
import { isNode } from "../../../model/hosts";
import { minorDistance } from "../../../model/release";
import type { KubeletChange } from "../../../steps/kubelet/stagedSettings";
import { bypassesLocalBalancer, type ReleaseChange, type Service } from "../../../steps/release/releaseScripts";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine, RefusedError, RollbackError, unlessLockLost } from "../../base/errors";
import type { Failures, Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import { distributionOf } from "../../ports/distributions/distribution";
import { releaseAddress } from "../../phases/address/moveAddresses";
import { stopApiServer } from "../../phases/apiServer/stopApiServer";
import { verify } from "../../phases/verify";
import { ensureNotLeader, moveLeaderAway, runsMember } from "../../phases/etcd/moveLeaderAway";
import { requireQuorumWithout } from "../../phases/lastChecks";
import { rebootHost } from "../../phases/host/rebootHost";
import type { StopOptions } from "../../ports/hosts";
import type { HostContext, HostScope } from "../../phases/hostScope";
import { notedLocalPods, noteLocalPods } from "../../phases/node/localPodsNote";
import { uncordon } from "../../phases/node/cordon";
import { withoutStaticEndpoints } from "../../phases/pods/leaveServices";
import { withdrawApi } from "../../phases/traffic/withdrawApi";
import { type HostWork, targetRelease, type UpgradeContext } from "./settings";
import { verificationFailure } from "./verification";
import { vipOf } from "../../adapters/loadBalancers/design";

// The phases of an upgrade on one host. A release is a set of component versions that is already staged there. The
// phases prepare and activate it, install package updates, restart the host or its services, and verify the result.
// Journal notes record the progress, so that a resumed run or a rollback knows how far the host has come.

type Scope = HostScope<UpgradeContext>;

/** The journal note with how the host is restarted. Written before the restart. */
const RESTART = "restart";
/**
 * The journal note with the boot ID before the activation. Only for the last member to get a new etcd minor version.
 */
const BOOT_BEFORE = "boot-id-before-activation";
/** The journal note that is written just before the node is uncordoned. */
const UNCORDONED = "uncordoned";
type Restart = "reboot" | "services" | "services restarted";

const workOf = ({ settings, host }: Scope): HostWork => settings.upgrade.hosts[host.name] as HostWork;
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

/**
 * Whether the upgrade recreates the static pods. A kubelet of another minor version computes new pod UIDs, even from
 * unchanged manifests.
 */
function recreatesStaticPods(scope: Scope): boolean {
    if (!changesRelease(scope)) return false;
    const { from, to } = changeOf(scope);
    return minorDistance(from.kubernetes, to.kubernetes) !== 0;
}

/**
 * The services to restart. This includes etcd if its static pod is recreated, because the new pod would crash-loop
 * until the old one has stopped.
 */
function servicesToRestart(scope: Scope): readonly Service[] {
    const { restarts } = workOf(scope);
    const hasEtcdPod = isNode(scope.host) && runsMember(scope) && layoutOf(scope.host).etcdUnit === undefined;
    return hasEtcdPod && recreatesStaticPods(scope) && !restarts.includes("etcd") ? [...restarts, "etcd"] : restarts;
}

function kubeletChangeOf(scope: Scope): KubeletChange {
    const { runId, from, to } = changeOf(scope);
    return { runId, hasNewReleaseSettings: from.kubeletSettings !== to.kubeletSettings };
}

/**
 * Whether a script has exited with an error, which leaves the host in a known state. After a broken connection, it may
 * still be running.
 */
function hasFailed(error: unknown): error is RemoteError {
    return error instanceof RemoteError && error.exit !== undefined;
}

/**
 * The error to throw when the new release or kubelet settings fail on the host. It is a RollbackError if a rollback is
 * possible.
 */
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

/**
 * Whether a rollback can keep the new etcd and revert the rest. Only on a kubeadm cluster: on quorate's own, a host's
 * release is rolled back as a whole.
 */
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

/**
 * Wraps a phase whose undo starts kubelet, so that it first restores the previous files. kubelet must not read the
 * configuration that {@link prepareRelease} has written.
 */
function restoringFilesFirst(phase: Phase<Scope>): Phase<Scope> {
    return {
        ...phase,
        async undo(scope) {
            await restoreFiles(scope);
            await phase.undo?.(scope);
        },
    };
}

/**
 * Stops the API server. Its undo also reverts the prepared release, unless that may already have started: {@link
 * activateRelease} then rolls it back.
 */
export function stopApiServerForUpgrade(options: Pick<StopOptions, "withIngress" | "keepsNodeReady">): Phase<Scope> {
    const hasPreparedRelease = (scope: Scope): boolean =>
        changesRelease(scope) && restartOf(scope) === undefined && scope.notes.read(BOOT_BEFORE) === undefined;
    return restoringFilesFirst(stopApiServer({ ...options, hasPreparedRelease }));
}

/** An error handler for phases before the drain: turns a failed script into a refusal of this host. */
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

/**
 * Whether packages are still to be installed. Once the restart has been requested, newer updates wait for the next
 * upgrade.
 */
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
        // Transfer leadership again, because the member may have won an election while the VIP moved.
        if (moveLeaderAway.shouldRun?.(scope)) await moveLeaderAway.run(scope);
        await scope.ports.packages.install(scope.host.name, workOf(scope).packages ?? "all", scope.progress);
    },
    undo: ({ host, ports }) => ports.packages.hold(host.name),
};

/**
 * Takes the host out of service again before a rollback. Since its restart, its member may have become the leader, and
 * its API server may be back in rotation.
 */
async function withdrawForRollback(scope: Scope, restarts: readonly Service[]): Promise<void> {
    const warn = (error: unknown): void => scope.progress.warn(`${unlessLockLost(error)}; rolling back anyway`);
    if (restarts.includes("etcd")) await ensureNotLeader(scope).catch(warn);
    if (restarts.includes("control-plane") && withdrawApi.shouldRun?.(scope)) await withdrawApi.run(scope).catch(warn);
}

/** Whether the host's etcd pod may restart, because a kubelet with new settings can reject or restart static pods. */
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
        await ports.releases.activate(host.name, changeOf(scope), scope.progress).catch(rethrowAsReleaseFailure(scope));
    },
    async undo(scope) {
        const { host, ports, runId } = scope;
        const keepsEtcd = await hasStartedNewEtcd(scope);
        if (keepsEtcd && !rollsBackAroundEtcd(scope)) {
            scope.progress.warn("it keeps the new release: it has rebooted, and etcd may have upgraded its data");
            return ports.releases.activate(host.name, changeOf(scope), scope.progress);
        }
        // Do not restart an etcd member that the upgrade has not restarted yet: it still runs the previous release.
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
        const { host, ports, notes, progress } = scope;
        if (restartOf(scope) === undefined)
            await notes.write(RESTART, (await isToReboot(scope)) ? "reboot" : "services");
        if (restartOf(scope) === "reboot") return rebootHost.run(scope);
        if (restartOf(scope) === "services restarted") return;
        const restarts = servicesToRestart(scope);
        await scope.confirmOut();
        // Only for workers: a control plane's pods were taken out of their Services before its API server stopped.
        const withdrawsPods = host.role === "worker" && recreatesStaticPods(scope);
        const restart = async (): Promise<void> => {
            if (restarts.includes("etcd") || mayRestartMember(scope)) {
                await ensureNotLeader(scope);
                if (withdrawsPods) await requireQuorumWithout(scope);
            }
            if (restarts.length === 0) return;
            await ports.releases.restart(host.name, restarts, progress.report).catch(rethrowAsReleaseFailure(scope));
        };
        await (withdrawsPods ? withoutStaticEndpoints(scope, restart) : restart());
        // Without a reboot, the stopped VIP daemon must be started here. If its VIP needs the API server, that happens
        // after the verification instead.
        const needsApi = vipOf(scope.inventory)?.movesBefore.includes("api-stop");
        if (distributionOf(scope.inventory).stopsVipDaemon && !needsApi && releaseAddress.shouldRun?.(scope))
            await releaseAddress.run(scope);
        // Clear the recorded container IDs: without a reboot, the same containers rightly keep running.
        const nodeLocalPods = notedLocalPods(scope);
        if (nodeLocalPods !== undefined) await noteLocalPods(scope, { ...nodeLocalPods, containers: [] });
        await notes.write(RESTART, "services restarted");
    },
};

async function isToReboot(scope: Scope): Promise<boolean> {
    const { reboot } = workOf(scope);
    if (reboot !== "required") return reboot === "always";
    const isRequired = await scope.ports.hosts.rebootRequired(scope.host.name);
    // The host is already out of service, so a needless reboot costs less than a kernel update that stays inactive.
    if (isRequired === undefined) scope.progress.report("it cannot report whether it needs a reboot, so it gets one");
    return isRequired !== false;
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
    // Nothing is tried in advance for a new release: if that fails its verification, it is rolled back, so the host
    // does not stay out of service.
    trial: async (context) =>
        context.settings.upgrade.to === undefined && context.host.role === "control-plane"
            ? apiServerFailures(context)
            : {},
};

/**
 * The verification for an upgrade of packages only. There are no versions to check, and only a control plane has
 * services that restart.
 */
async function apiServerFailures({ host, ports }: HostContext): Promise<Failures> {
    const why = await ports.hosts.unreadyApiServer(host.name);
    return why === undefined ? {} : { "API server": why };
}

/**
 * Points kubelet back at the node-local load balancer. That is safe now: it prefers the node's own API server, which is
 * ready.
 */
export const useLocalBalancer: Phase<Scope> = {
    name: "use-local-balancer",
    purpose: "change",
    title: ({ host }) => `reconnect the kubelet of ${host.name} to its node-local load balancer`,
    shouldRun: (scope) => changesRelease(scope) && bypassesLocalBalancer(scope.inventory, scope.host, changeOf(scope)),
    run: (scope) =>
        scope.ports.releases
            .useLocalBalancer(scope.host.name, scope.progress.report)
            .catch(rethrowAsReleaseFailure(scope)),
};

/**
 * Wraps a check so that its timeout rolls the new release back. Use it only for checks that run before the host returns
 * to rotation.
 */
export function orRollBack(check: Phase<Scope>): Phase<Scope> {
    return {
        ...check,
        run: (scope) =>
            check.run(scope).catch((error: unknown) => {
                throw error instanceof DeadlineError ? releaseFailure(scope, error.message) : error;
            }),
    };
}

/**
 * Uncordons the node, and records that first. A resumed run then repeats the earlier checks, but no longer rolls the
 * node back, which would need another drain.
 */
export const uncordonVerified: Phase<Scope> = {
    ...uncordon,
    async run(scope) {
        await scope.notes.write(UNCORDONED, "true");
        await uncordon.run(scope);
    },
};
