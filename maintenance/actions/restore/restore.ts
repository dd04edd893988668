import { ConfigError } from "../../../model/configError";
import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, hasMember, inventoryMembers } from "../../../model/inventory";
import type { Remedies } from "../../../model/remedies";
import { withSnapshotFile } from "../../adapters/host/snapshotFile";
import { RefusedError } from "../../base/errors";
import type { EtcdReadings, EtcdView } from "../../ports/etcd";
import { lockableHosts, restoreId, restoreIdsOf, servingHosts } from "../../ports/recoveryPorts";
import { lockedCommand, type RestoreLock, type StoredRestoreState, withAbsentHosts } from "../../ports/restore";
import { FINISH_ROTATION } from "../../ports/rotation";
import { distributionOf, remediesFor } from "../../ports/distributions/distribution";
import type { LockState } from "../../engine/lock/hostLock";
import { RESUME } from "../../engine/action";
import { hostJob, type HostProposal, type Job } from "../../engine/run";
import type { SshCluster } from "../../engine/session";
import { refuseExpired } from "../../phases/etcd/preflight";
import { hasNewData, type SwapSettings } from "../../phases/etcd/swapData";
import type { RecoveryContext } from "../../phases/hostScope";
import { restorePlanText, workloadStacksText } from "../../report/restoreText";
import { absentPlanLines, findAbsentHosts } from "./absentHosts";
import { inspectSnapshot, type SnapshotInspection } from "./inspectSnapshot";
import { controlPlanes, RESTORE, type RestoreSettings } from "./phases";

// Plans the jobs of `quorate restore`. A restore keeps its progress on the hosts instead of in a journal, so any
// machine can finish it or roll it back.

/** `quorate restore -o json` */
export interface RestoreResult {
    readonly snapshot: string;
    readonly id: string;
    readonly awaySeconds: number;
}

/** Secret keys of age. A restore needs them until every member has staged its data. */
export interface RestoreKeys {
    readonly identities?: string | undefined;
    /** Called only if keys are needed and `identities` is missing. */
    readonly defaultIdentities?: () => Promise<string | undefined>;
}

interface RestoreRequest extends RestoreKeys {
    readonly fromCluster?: string | undefined;
}

type RestoreJob = Job<RecoveryContext<RestoreSettings>>;

const UNDO = "quorate restore --undo";

/** Restores a snapshot, or finishes its interrupted restore. */
export function restoreJob(cluster: SshCluster, name: string, request: RestoreRequest): RestoreJob {
    distributionOf(cluster.inventory).restore.require(cluster.inventory);
    const command = `${RESTORE.command} ${name}`;
    return hostJob(cluster, { command, needsConsent: true }, restorePlanner(cluster, name, request));
}

/** Restores the files that `snapshot pull` wrote. @throws ConfigError if they are damaged */
export async function restoreFileJob(cluster: SshCluster, file: string, request: RestoreRequest): Promise<RestoreJob> {
    const snapshots = await withSnapshotFile(cluster.recovery.snapshots, file);
    return restoreJob({ ...cluster, recovery: { ...cluster.recovery, snapshots } }, snapshots.name, request);
}

/** Rolls back an interrupted restore. After one that has finished, restores the data that it has set aside. */
export function undoRestoreJob(cluster: SshCluster, { identities }: RestoreRequest): RestoreJob {
    distributionOf(cluster.inventory).restore.require(cluster.inventory);
    let planFormer: ReturnType<typeof restorePlanner> | undefined;
    return hostJob(cluster, { command: UNDO, needsConsent: true, takesOver: /^quorate restore / }, async (found) => {
        const absent = await findAbsentHosts("rollback of the last restore", cluster, found, found.interrupted);
        if (found.interrupted !== undefined) return planRollback(cluster, found, found.interrupted, absent);
        planFormer ??= restorePlanner(cluster, await snapshotOfFormer(cluster, found, identities), { identities });
        return planFormer(found);
    });
}

/** Returns the function that plans the restore. It inspects the snapshot only once, however often it is called. */
function restorePlanner(cluster: SshCluster, name: string, { fromCluster, ...keys }: RestoreRequest) {
    const { inventory, recovery: ports } = cluster;
    const subject = `restore of ${name}`;
    const command = `${RESTORE.command} ${name}`;
    let inspected: SnapshotInspection | undefined;
    return async (found: LockState): Promise<HostProposal<RestoreSettings>> => {
        const resumed =
            found.interrupted && lockedCommand(found.interrupted) === command ? found.interrupted : undefined;
        const isResumed = resumed !== undefined;
        const absent = await findAbsentHosts(subject, cluster, found, resumed);
        const { members, servers } = hostsOf(inventory, absent);
        await refuseExpired(subject, { inventory, ports });
        if (resumed === undefined) {
            await refuseUnknownMembers(subject, ports.etcd, remediesFor(inventory));
            await refuseDuringRotation(subject, cluster, found);
        }
        const ids = (host: string) => restoreIdsOf(storedStateOf(found, host));
        const isStaged = resumed !== undefined && members.every((host) => ids(host).includes(resumed.id));
        const identities = keys.identities ?? (isStaged ? undefined : await keys.defaultIdentities?.());
        if (identities === undefined && !isStaged) throw missingKey(isResumed);
        if (identities !== undefined) {
            const wanted = { name, identities, hosts: members, options: { fromCluster }, isResumed };
            const source = { inventory, snapshots: ports.snapshots };
            inspected ??= await inspectSnapshot(source, ports.restore, wanted, () => undefined);
        }
        const id =
            resumed?.id ??
            restoreId(ports.clock.now(), { ids: members.flatMap(ids), revision: inspected?.revision ?? 0 });
        const behind = members.filter((host) => !hasNewData(storedStateOf(found, host), id));
        const bringsKeys = inspected?.other !== undefined || inspected?.hasRetiredKeys === true;
        const settings: RestoreSettings = {
            ...{ id, members, servers, absent, isResumed, uids: inspected?.uids ?? {} },
            hasStaged: members.some((host) => ids(host).includes(id)),
            // If most members already have the new data, the restored cluster may have served clients, so they keep
            // running.
            stopping: behind.length < members.length / 2 ? behind : members,
            source: inspected && !isStaged ? { ...inspected, fromOther: bringsKeys } : undefined,
            adoptOn: bringsKeys && !isStaged ? controlPlanes({ members, servers })[0] : adopter(found, id),
            seen: { serving: [], stoppedAt: 0, downtime: 0, problems: [], advice: [] },
        };
        const plan = inspected && { ...inspected.plan, hosts: members };
        const api = (await servingHosts(inventory, ports)).length > 0 ? "up" : "down";
        const text = plan
            ? restorePlanText(plan, ports.clock.now(), resumed ? undefined : api)
            : `Would finish the interrupted ${subject}.`;
        return {
            action: RESTORE,
            settings,
            steps: [{ sequence: "restore", hosts: members, mode: resumed && "finish" }],
            hostLock: { hosts: [...members, ...servers], id, command: withAbsentHosts(command, absent) },
            text: [text, ...absentPlanLines(inventory, absent)].join("\n"),
            ...(plan && { data: plan }),
            result: () => resultOf(inventory, name, settings, inspected),
        };
    };
}

function resultOf(
    inventory: ClusterInventory,
    snapshot: string,
    { id, seen, adoptOn }: RestoreSettings,
    inspected: SnapshotInspection | undefined,
) {
    if (seen.problems.length > 0)
        throw new Error(
            `${snapshot} is restored and unlocked, but ${seen.problems.join("; ")}; check the cluster with \`quorate status\`, then keep it, restore another snapshot, or run \`${UNDO}\``,
        );
    const data: RestoreResult = { snapshot, id, awaySeconds: Math.round(seen.downtime / 1000) };
    const directories = new Set(
        inventoryMembers(inventory).map((host) => `${layoutOf(host).etcdDataDirectory}/before-${id}`),
    );
    const kept = `etcd's previous data is kept as ${[...directories].join(" or ")} on each member's host; delete it when you no longer need it`;
    const upgrade = `the snapshot is of another Kubernetes version; ${remediesFor(inventory).updateAddons} to update kubeadm's configuration and the add-ons`;
    // A resumed restore may not have inspected the snapshot.
    const isFromOther = (inspected ? inspected.other : adoptOn) !== undefined;
    const lines = [
        `${inventory.clusterName} is restored from ${snapshot}; its API was down for ${data.awaySeconds} s`,
        kept,
        ...(inspected?.hasOtherVersion ? [upgrade] : []),
        ...seen.advice,
        ...(isFromOther && inventory.foundingId ? [workloadStacksText(inventory.foundingId)] : []),
    ];
    return { text: lines.join("\n"), data };
}

/**
 * Clients of a restored cluster have seen higher revisions than the previous data has, and their watches would get no
 * events from it. So the rollback is refused once that cluster serves. If no API server becomes ready, the restore
 * cannot be finished, and the rollback stays possible.
 */
async function planRollback(
    cluster: SshCluster,
    found: LockState,
    lock: RestoreLock,
    absent: readonly string[],
): Promise<HostProposal<RestoreSettings>> {
    const { inventory, recovery: ports } = cluster;
    const { members, servers } = hostsOf(inventory, absent);
    const { id } = lock;
    const restored = members.filter((host) => hasNewData(storedStateOf(found, host), id));
    if (
        lockedCommand(lock) !== UNDO &&
        restored.length > members.length / 2 &&
        (await servingHosts(inventory, ports)).length > 0
    )
        throw new RefusedError(
            "rollback of the interrupted restore",
            ["the restored cluster is serving already, and its clients would miss all changes after a rollback"],
            `nothing was changed; finish the restore with \`${RESUME}\`, then run \`${UNDO}\``,
        );
    const seen = { serving: [], stoppedAt: 0, downtime: 0, problems: [], advice: [] };
    const advice = absent.map(
        (host) =>
            `; when ${host} is back, run \`quorate undrain ${host}\`, or without a fence \`quorate etcd replace ${host}\``,
    );
    return {
        action: RESTORE,
        settings: {
            id,
            members,
            servers,
            absent,
            hasStaged: true,
            stopping: members,
            uids: {},
            isResumed: true,
            seen,
            adoptOn: adopter(found, id),
        },
        steps: [{ sequence: "restore", hosts: members, mode: "undo" }],
        hostLock: { hosts: [...members, ...servers], id, command: withAbsentHosts(UNDO, absent) },
        text: `Would roll etcd of ${inventory.clusterName} back to the data that it had before restore ${id}; what was written since is lost.`,
        result: () => ({ text: `the restore is rolled back; etcd has its previous data again${advice.join("")}` }),
    };
}

/**
 * Takes a snapshot of the data that the last restore has set aside, on the member with the newest data, and returns its
 * name. The data itself cannot be reused: clients have seen later revisions since.
 */
async function snapshotOfFormer(
    cluster: SshCluster,
    { storedState }: LockState,
    identities: string | undefined,
): Promise<string> {
    const subject = "rollback of a finished restore";
    if (identities === undefined) throw missingKey(false);
    const { restore } = cluster.recovery;
    const id = [...storedState.values()]
        .flatMap(({ kept }) => kept)
        .toSorted()
        .at(-1);
    if (id === undefined)
        throw new RefusedError(subject, ["no host keeps data from before a restore"], "nothing was changed");
    const hosts = [...storedState].flatMap(([host, { kept }]) => (kept.includes(id) ? [host] : []));
    const revisions = await Promise.all(hosts.map((host) => restore.formerRevision(host, id)));
    const host = hosts[revisions.indexOf(Math.max(...revisions, 1))];
    if (host === undefined)
        throw new RefusedError(subject, [`no member had any data before restore ${id}`], "nothing was changed");
    return restore.snapshotOfFormer(host, id, () => undefined);
}

function hostsOf(inventory: ClusterInventory, absent: readonly string[]): Pick<SwapSettings, "members" | "servers"> {
    const hosts = lockableHosts(inventory).filter((host) => !absent.includes(host));
    const members = hosts.filter((host) => hasMember(inventory, host));
    return { members, servers: hosts.filter((host) => !members.includes(host)) };
}

/** A control plane that has saved this cluster's own objects, if the restore is of another cluster's snapshot. */
function adopter({ storedState }: LockState, id: string): string | undefined {
    return [...storedState].find(([, { adopting }]) => adopting === id)?.[0];
}

function storedStateOf({ storedState }: LockState, host: string): StoredRestoreState {
    return storedState.get(host) ?? { claim: undefined, made: [], kept: [] };
}

/** Members on no host of the inventory keep their data. If they are the majority, they would serve the old cluster next to the restored one. */
export async function refuseUnknownMembers(subject: string, etcd: EtcdReadings, remedies: Remedies): Promise<void> {
    const view = await etcd.view().catch((): Pick<EtcdView, "members"> => ({ members: [] }));
    const unknown = view.members.filter(({ host }) => host === "").map(({ id }) => id);
    if (unknown[0] === undefined) return;
    const seen = unknown.map((id) => `etcd member ${id} is on no host of the inventory, and would keep the old data`);
    const next = `${remedies.finishJoin}, or remove a dead member: ${remedies.removeMember(unknown[0])}`;
    throw new RefusedError(subject, seen, `nothing was changed; ${next}`);
}

/**
 * Refuses a restore while a key rotation is unfinished, unless the API is down: a rotation cannot continue without it.
 * Each stage then repeats what the restored data lacks.
 * @throws RefusedError
 */
async function refuseDuringRotation(
    subject: string,
    { inventory, recovery }: SshCluster,
    { storedState }: LockState,
): Promise<void> {
    if (![...storedState.values()].some(({ isRotating }) => isRotating)) return;
    if ((await servingHosts(inventory, recovery)).length === 0) return;
    throw new RefusedError(subject, ["a key rotation is not finished"], `nothing was changed; ${FINISH_ROTATION}`);
}

function missingKey(isResumed: boolean): ConfigError {
    const message = isResumed
        ? "is missing, and the interrupted restore has not decrypted the snapshot on every host yet; pass it, or roll back with `quorate abort`"
        : "is missing; use the file that `quorate init` or `age-keygen -o` created";
    return new ConfigError("command line", [{ path: "--key", message }]);
}
