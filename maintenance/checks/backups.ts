import { parseSchedule } from "../../model/cron";
import { attempt } from "../../model/attempt";
import { shortList } from "../base/shortList";
import type { BackupSchedule } from "../ports/components";
import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import { formatAge } from "./formatAge";
import { problem, warning, type Check, type Finding } from "../base/check";

/** The last backup of each Velero Schedule is complete, has its volumes, and is not overdue. Passes if Velero is not installed. */
export const backups: Check<Observation> = {
    name: "backups",
    title: "every schedule of Velero has a fresh backup",

    findings: ({ facts }) =>
        (valueOf(facts.kubernetes)?.backupSchedules ?? [])
            .filter(({ paused }) => !paused)
            .flatMap((schedule) => [failed(schedule) ?? overdue(schedule, facts.observedAt), skipped(schedule)].flat()),
};

function failed({ namespace, name, last }: BackupSchedule): Finding | undefined {
    if (last === undefined || last.phase === "Completed") return undefined;
    return problem({
        subject: `Velero's schedule ${namespace}/${name}`,
        found: `its last backup ${last.name} is ${last.phase}${last.reason && `: ${last.reason}`}`,
        expected: "Completed",
        next: `\`velero -n ${namespace} backup describe ${last.name} --details\` shows why`,
    });
}

function skipped({ namespace, name, skippedClaims, idleClaims }: BackupSchedule): Finding[] {
    const move =
        "move the data to `local` volumes, which local-path-provisioner creates for a StorageClass with the annotation `defaultVolumeType: local`";
    const exclude = "`kubectl -n NAMESPACE label pvc NAME velero.io/exclude-from-backup=true`";
    return [
        { claims: skippedClaims, why: "skips hostPath volumes", fix: move },
        {
            claims: idleClaims,
            why: "reads only the volumes of running pods",
            fix: "mount each in a pod that keeps running",
        },
    ]
        .filter(({ claims }) => claims.length > 0)
        .map(({ claims, why, fix }) =>
            problem({
                subject: `Velero's schedule ${namespace}/${name}`,
                found: `its backups lack the files in the ${claims.length === 1 ? "claim" : "claims"} ${shortList(claims)}, because Velero ${why}`,
                expected: "",
                next: `${fix}; or leave a claim out of all backups with ${exclude}`,
            }),
        );
}

/**
 * A finding if a schedule's backup is overdue. A backup takes time, so that is only the case once the following one is
 * due as well.
 */
function overdue({ namespace, name, schedule, createdAt, completedAt }: BackupSchedule, now: Date): Finding[] {
    const subject = `Velero's schedule ${namespace}/${name}`;
    const next = attempt(() => parseSchedule(schedule));
    if (next === undefined) {
        const found = `cannot parse ${JSON.stringify(schedule)}, so late backups are not detected`;
        return [warning({ subject, found, expected: "a cron schedule", next: "write it in five fields" })];
    }
    const since = completedAt ?? createdAt;
    const first = next(since);
    const second = first && next(first);
    if (second === undefined || second > now) return [];
    const age = formatAge(now.getTime() - since.getTime());
    return [
        problem({
            subject,
            found:
                completedAt === undefined
                    ? `it has no backup after ${age}`
                    : `its newest complete backup is ${age} old`,
            expected: `a backup on the schedule ${JSON.stringify(schedule)}`,
            next: `\`kubectl -n ${namespace} logs deployment/velero\` shows why`,
        }),
    ];
}
