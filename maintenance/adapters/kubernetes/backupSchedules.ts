import type { BackupSchedule, EndedBackup } from "../../cluster/components";
import { orUndefined, type ApiCaller } from "./apiCaller";
import { listPages } from "./listPages";

interface Metadata {
    readonly namespace: string;
    readonly name: string;
    readonly creationTimestamp: string;
    readonly labels?: Readonly<Record<string, string>>;
}

/** The fields of Velero's objects that quorate reads (pkg/apis/velero/v1 of its module). */
interface VeleroSchedule {
    readonly metadata: Metadata;
    readonly spec: { readonly schedule: string; readonly paused?: boolean };
}

interface VeleroBackup {
    readonly metadata: Metadata;
    readonly status?: {
        readonly phase?: string;
        readonly startTimestamp?: string | null;
        readonly failureReason?: string;
        readonly validationErrors?: readonly string[] | null;
    };
}

const SCHEDULE_LABEL = "velero.io/schedule-name";
const COMPLETED = "Completed";
const ENDED = [COMPLETED, "PartiallyFailed", "Failed", "FailedValidation"];

/** Every Velero Schedule; none if Velero is not installed. */
export async function readBackupSchedules(api: ApiCaller): Promise<readonly BackupSchedule[]> {
    const list = <T>(plural: string) => listPages<T>(api, { path: `/apis/velero.io/v1/${plural}` });
    const schedules = (await orUndefined(list<VeleroSchedule>("schedules"))) ?? [];
    return schedules.length === 0 ? [] : withBackups(schedules, await list<VeleroBackup>("backups"));
}

function withBackups(
    schedules: readonly VeleroSchedule[],
    backups: readonly VeleroBackup[],
): readonly BackupSchedule[] {
    return schedules.map(({ metadata: { namespace, name, creationTimestamp }, spec }) => {
        const ended = backups
            .filter(({ metadata }) => metadata.namespace === namespace && metadata.labels?.[SCHEDULE_LABEL] === name)
            .map(endedBackup)
            .filter(({ phase }) => ENDED.includes(phase))
            .sort((one, other) => other.startedAt.getTime() - one.startedAt.getTime());
        return {
            namespace,
            name,
            schedule: spec.schedule,
            paused: spec.paused ?? false,
            createdAt: new Date(creationTimestamp),
            last: ended[0],
            completedAt: ended.find(({ phase }) => phase === COMPLETED)?.startedAt,
        };
    });
}

function endedBackup({ metadata: { name, creationTimestamp }, status = {} }: VeleroBackup): EndedBackup {
    return {
        name,
        phase: status.phase ?? "",
        reason: status.failureReason ?? (status.validationErrors ?? []).join("; "),
        // A backup that failed validation has no start time.
        startedAt: new Date(status.startTimestamp ?? creationTimestamp),
    };
}
