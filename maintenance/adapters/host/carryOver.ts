import { posix } from "node:path";
import type { CarriedOver } from "../../ports/restore";
import { field, type FieldValue, getSchema, objectIn, textAt, valuesAt, withValues } from "../etcd/storedObject";
import { USERS_LABEL, USERS_NAMESPACE } from "../users/userObjects";
import { byNode } from "./restoreOutput";

// Edits the restored data in etcd, before an API server starts. Through the API it would be too late: kubelets start
// the restored pods as soon as they see them, controllers create more, and a restored webhook may refuse the change.

/** The restored data. */
export interface RestoredStore {
    /** The lines that keepNodes.sh has saved; empty if the API was down. */
    readonly saved: string;
    /** Only objects up to this revision are changed, so that a rerun keeps what was written since the restore. */
    readonly revision: number;
    /** One line of `etcdctl get -w json` for each prefix, such as `jobs/`. */
    read(prefixes: readonly string[]): Promise<string>;
    /** Applies lines of writeKeys.sh, in their order. */
    write(lines: string): Promise<unknown>;
}

/** The annotation of a Job that a restore has suspended, with the restore's ID. */
const SUSPENDED_BY = "quorate.dev/suspended-by-restore";

const META = {
    name: [1, 1],
    namespace: [1, 3],
    uid: [1, 5],
    labels: [1, 11],
    annotations: [1, 12],
    ownerUids: [1, 13, 4],
};
const JOB = { suspend: [2, 10], conditions: [3, 1], succeeded: [3, 5] };
const CRON_JOB = { active: [3, 1], lastScheduleTime: [3, 4] };
const POD_PHASE = [3, 1];
const REFERENCE_UID = [4];

interface Stored {
    readonly key: string;
    readonly value: Buffer;
    readonly object: FieldValue;
    readonly uid: string;
    readonly isOfSnapshot: boolean;
}

/**
 * Revokes the users again, and keeps Jobs and CronJobs from repeating their work. Can be repeated after an interruption.
 * @param id the restore's ID, with which it annotates the Jobs
 */
export async function carryOver(store: RestoredStore, id: string, now: Date): Promise<CarriedOver> {
    const unreadable = new Set<string>();
    const list = async (...prefixes: string[]) =>
        prefixes.length === 0 ? [] : listObjects(store, prefixes, unreadable);
    const [savedCluster, ...savedUsers] = /^users (.*)$/m.exec(store.saved)?.[1]?.split(" ") ?? [];
    const isKnown = (await list("namespaces/kube-system")).some(({ uid }) => uid === savedCluster);
    const saved = isKnown ? store.saved : "";

    // A token works as long as the account with its UID exists.
    const doubtful = (await list(`serviceaccounts/${USERS_NAMESPACE}/`)).filter(
        (account) =>
            account.isOfSnapshot &&
            entryOf(account, META.labels, USERS_LABEL) === "true" &&
            !(isKnown && savedUsers.includes(`${nameOf(account)}=${account.uid}`)),
    );

    // A line is `job UID SUCCEEDED/CONDITIONS`. A Job keeps running only if it has no true condition, and no more
    // completions than in the snapshot, which it would repeat.
    const savedJobs = byNode(saved, "job");
    const jobs = await list("jobs/");
    const repeating = jobs.filter(
        (job) =>
            job.isOfSnapshot &&
            isRunning(job) &&
            savedJobs.get(job.uid) !== `${Number(textAt(job.object, JOB.succeeded)) || ""}/`,
    );
    const uids = new Set(repeating.map(({ uid }) => uid));
    const pods = await list(...new Set(repeating.map((job) => `pods/${namespaceOf(job)}/`)));
    const startable = pods.filter(
        ({ object }) =>
            valuesAt(object, META.ownerUids).some((owner) => uids.has(owner.toString())) &&
            !["Succeeded", "Failed"].includes(textAt(object, POD_PHASE)),
    );

    const savedTimes = byNode(saved, "cronjob");
    const cronJobs = (await list("cronjobs/")).filter(({ isOfSnapshot }) => isOfSnapshot);
    const restoredJobs = new Set(jobs.map(({ uid }) => uid));
    const lastRunOf = ({ uid }: Stored): number => {
        const [time = "", ...active] = (savedTimes.get(uid) ?? now.toISOString()).trimEnd().split(" ");
        // The restore ends a Job that is not in the snapshot, so that run is still due.
        return active.every((job) => restoredJobs.has(job)) ? Date.parse(time) : NaN;
    };

    // The Jobs come last: a rerun finds their pods and CronJobs only while they are not suspended.
    const lines = [
        ...[...(isKnown ? doubtful : []), ...startable].map(({ key }) => `${key}\n`),
        ...cronJobs.flatMap((cronJob) => put(cronJob, rescheduled(cronJob, lastRunOf(cronJob), uids))),
        ...repeating.flatMap((job) => put(job, suspended(job, id))),
    ];
    if (lines.length > 0) await store.write(lines.join(""));
    const earlier = jobs.filter((job) => entryOf(job, META.annotations, SUSPENDED_BY) === id && isSuspended(job));
    return {
        isKnown,
        users: doubtful.map(nameOf),
        jobs: [...earlier, ...repeating].map((job) => `${namespaceOf(job)}/${nameOf(job)}`),
        unreadable: [...unreadable],
    };
}

/** @param unreadable gets the directory of each key that is not stored as plain protobuf */
async function listObjects(store: RestoredStore, prefixes: string[], unreadable: Set<string>): Promise<Stored[]> {
    const responses = (await store.read(prefixes)).trim().split("\n");
    return responses
        .flatMap((line) => getSchema.parse(JSON.parse(line)).kvs)
        .flatMap((stored) => {
            const key = Buffer.from(stored.key, "base64").toString();
            const value = Buffer.from(stored.value, "base64");
            const object = objectIn(value);
            const isOfSnapshot = stored.mod_revision <= store.revision;
            if (object !== undefined) return { key, value, object, uid: textAt(object, META.uid), isOfSnapshot };
            unreadable.add(posix.dirname(key));
            return [];
        });
}

const nameOf = ({ object }: Stored) => textAt(object, META.name);
const namespaceOf = ({ object }: Stored) => textAt(object, META.namespace);
const isSuspended = ({ object }: Stored) => textAt(object, JOB.suspend) === "1";

function entryOf({ object }: Stored, map: readonly number[], key: string): string {
    const entry = valuesAt(object, map).find((each) => textAt(each, [1]) === key);
    return textAt(entry, [2]);
}

function isRunning(job: Stored): boolean {
    // A Job that has just been resumed still has the condition Suspended.
    const hasEnded = (condition: FieldValue) =>
        textAt(condition, [1]) !== "Suspended" && textAt(condition, [2]) === "True";
    return !isSuspended(job) && !valuesAt(job.object, JOB.conditions).some(hasEnded);
}

function suspended({ value, object }: Stored, id: string): Buffer {
    const others = valuesAt(object, META.annotations).filter((entry) => textAt(entry, [1]) !== SUSPENDED_BY);
    const own = Buffer.concat([field(1, SUSPENDED_BY), field(2, id)]);
    return withValues(withValues(value, JOB.suspend, [1]), META.annotations, [...others, own]);
}

/**
 * The controller starts the newest run that was due after `lastScheduleTime`. With `concurrencyPolicy: Forbid`, it would
 * start none while it counts a suspended Job as active.
 * @param lastRun in milliseconds since 1970; NaN keeps the time in the snapshot
 */
function rescheduled({ value, object }: Stored, lastRun: number, suspendedJobs: ReadonlySet<string>): Buffer {
    const active = valuesAt(object, CRON_JOB.active);
    const remaining = active.filter((job) => !suspendedJobs.has(textAt(job, REFERENCE_UID)));
    const released = remaining.length === active.length ? value : withValues(value, CRON_JOB.active, remaining);
    const seconds = Math.floor(lastRun / 1000);
    const hasRunSince = seconds > Number(textAt(object, [...CRON_JOB.lastScheduleTime, 1]));
    return hasRunSince ? withValues(released, CRON_JOB.lastScheduleTime, [field(1, seconds)]) : released;
}

function put({ key, value }: Stored, changed: Buffer): string[] {
    return changed.equals(value) ? [] : [`${key} ${changed.toString("base64")}\n`];
}
