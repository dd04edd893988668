import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { StoredFormatError } from "../../model/storedFormat";
import { lockedCommand, type RestoreLock } from "../ports/restore";
import { isShutdownLock } from "../ports/wholeCluster";
import type { Action } from "../engine/action";
import { heldBy, isUnfinished } from "../engine/lock/hostLock";
import type { RollingAction } from "../rolling/rolling";
import { hostJob, type Job } from "../engine/run";
import type { SshCluster } from "../engine/session";
import type { Context } from "../phases/hostScope";
import {
    CERTS,
    CERTS_DRAINED,
    CERTS_IN_PLACE,
    type CertsRequest,
    renewalPlanner,
    renewalSettings,
} from "./certs/certs";
import { onlyControlPlane } from "./certs/planCerts";
import { expiredCertificatesJob, RENEW_EXPIRED } from "./certs/renewExpired";
import { DRAIN_HOST } from "./outOfService/drain";
import { UNDRAIN_HOST } from "./outOfService/undrain";
import { COMPACT, compactJob, DEFRAG, defragJob } from "./etcd/defrag";
import {
    MOVE_LEADER,
    moveLeaderJob,
    PROMOTE,
    promoteJob,
    REMOVE,
    removeJob,
    REPLACE,
    replaceJob,
} from "./etcd/members";
import { REPAIR, repairJob } from "./etcd/repair";
import { REBOOT } from "./reboot/reboot";
import { VERIFY_POWER } from "./reboot/verifyPower";
import { RECONCILE_WITHOUT_API, reconcileWithoutApiJob } from "./reconcile/withoutApi";
import { RECOVER } from "./recover/phases";
import { recoverJob } from "./recover/recover";
import { RESTORE } from "./restore/phases";
import { restoreJob, type RestoreKeys, undoRestoreJob } from "./restore/restore";
import { type Renewal, rotationAction } from "./rotate/rotate";
import { UPGRADE } from "./upgrade/upgrade";

export { certsJob } from "./certs/certs";
export { expiredCertificatesJob, needsExpiredRenewal } from "./certs/renewExpired";
export { compactJob, defragJob } from "./etcd/defrag";
export { moveLeaderJob, promoteJob, removeJob, replaceJob } from "./etcd/members";
export { repairJob } from "./etcd/repair";
export { rebootJob } from "./reboot/reboot";
export { verifyPowerJob } from "./reboot/verifyPower";
export { recoverJob } from "./recover/recover";
export { restoreFileJob, restoreJob, undoRestoreJob } from "./restore/restore";
export { upgradeJob } from "./upgrade/upgrade";

/** A stage of `quorate rotate`, with the sequences of a certificate renewal. */
export const ROTATE = rotationAction(CERTS);
/** The variant for a single control plane. */
export const ROTATE_IN_PLACE = rotationAction(CERTS_IN_PLACE);

/** What `quorate rotate` takes from `quorate certs renew`. */
export function renewalForRotation(inventory: ClusterInventory, request: CertsRequest): Renewal {
    const action = onlyControlPlane(inventory) === undefined ? ROTATE : ROTATE_IN_PLACE;
    return {
        action,
        settings: renewalSettings(request),
        planner: (host) => renewalPlanner(action, { ...request, host }),
    };
}

/** The actions that are resumed from a journal, which names them. */
export const ROLLING_ACTIONS: readonly RollingAction[] = [
    REBOOT,
    VERIFY_POWER,
    UPGRADE,
    CERTS,
    CERTS_IN_PLACE,
    CERTS_DRAINED,
    ROTATE,
    ROTATE_IN_PLACE,
    DRAIN_HOST,
    UNDRAIN_HOST,
];

/** The actions that are resumed from the host lock, which names their command. */
export const HOST_ACTIONS: readonly Action<Context>[] = [
    RENEW_EXPIRED,
    RESTORE,
    RECOVER,
    REPLACE,
    DEFRAG,
    COMPACT,
    REPAIR,
    MOVE_LEADER,
    PROMOTE,
    REMOVE,
    RECONCILE_WITHOUT_API,
];

/**
 * The job that finishes or rolls back the command that holds a host lock.
 * @throws LockHeldError for the lock of a shutdown, which must not be repeated on hosts that were turned on again
 * @throws StoredFormatError for a command that this version does not know
 */
export function interruptedJob(
    cluster: SshCluster,
    lock: RestoreLock,
    { abort, ...keys }: { readonly abort: boolean } & RestoreKeys,
): Job<Context> {
    if (isShutdownLock(lock)) throw heldBy(lock);
    const command = lockedCommand(lock);
    const action = HOST_ACTIONS.find((each) => `${command} `.startsWith(`${each.command} `));
    const words = command.slice(action?.command.length).trim().split(" ");
    const [first = "", ...rest] = words;
    const jobs = new Map<unknown, () => Job<Context>>([
        [RESTORE, () => (abort || first === "--undo" ? undoRestoreJob(cluster, {}) : restoreJob(cluster, first, keys))],
        [RECOVER, () => recoverJob(cluster, { gone: rest, abort })],
        [REPLACE, () => replaceJob(cluster, first, { evenHealthy: true, abort })],
        [RENEW_EXPIRED, () => expiredCertificatesJob(cluster, { host: [] })],
        [DEFRAG, () => defragJob(cluster, { force: first === "--force" })],
        // A lock from quorate 0.1.0 does not record `--keep`, and a compaction cannot be undone, so such a lock is only
        // released.
        [
            COMPACT,
            () => (rest[0] ? compactJob(cluster, { keep: Duration.parse(rest[0]) }) : releaseJob(cluster, command)),
        ],
        [REPAIR, () => repairJob(cluster)],
        [MOVE_LEADER, () => moveLeaderJob(cluster, first || undefined)],
        [PROMOTE, () => promoteJob(cluster, first)],
        [REMOVE, () => removeJob(cluster, first)],
        [RECONCILE_WITHOUT_API, () => reconcileWithoutApiJob(cluster, first === "" ? [] : words)],
    ]);
    const job = jobs.get(action);
    if (job === undefined)
        throw new StoredFormatError(
            "host lock",
            command,
            "another version of quorate started this; finish it with that one",
        );
    return abort && !isUnfinished(lock) ? releaseJob(cluster, command) : job();
}

/** Aborts an interrupted command that has left no data half changed. */
function releaseJob(cluster: SshCluster, command: string): Job<Context> {
    return hostJob(cluster, { command, unblocks: /^quorate etcd replace/ }, () =>
        Promise.resolve({
            action: DEFRAG,
            settings: { members: [] },
            steps: [],
            hostLock: { hosts: [] },
            text: `Would release the lock of \`${command}\`.`,
            result: () => ({ text: `\`${command}\` is aborted, and its lock is released` }),
        }),
    );
}
