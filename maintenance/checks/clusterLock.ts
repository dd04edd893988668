import { HOST_LOCK } from "../../steps/restore/restoreFiles";
import { isPlanning, isUpRun, type LeaseRecord, parseHolder } from "../ports/runStore";
import { lockedCommand } from "../ports/restore";
import { isShutdownLock, SHUTDOWN_LOCK_ADVICE } from "../ports/wholeCluster";
import { hostLocksOf, type Observation } from "./facts/clusterFacts";
import { joinWithAnd, problem, warning, type Check, type Finding } from "../base/check";
import { GRACE_FACTOR } from "./leases";

/** No host is locked by a restore, a recovery or another operation on etcd, whether running or interrupted. */
export const hostLocks: Check<Observation> = {
    name: "host-locks",
    title: "no host is locked",

    findings({ facts }) {
        const byHolder = Map.groupBy(hostLocksOf(facts), ({ claim }) => `${claim.id} ${claim.holder}`);
        const held = [...byHolder.values()].flatMap((locks) =>
            locks.slice(0, 1).map(({ claim }) =>
                problem({
                    subject: "host lock",
                    found: `\`${lockedCommand(claim)}\` has locked ${joinWithAnd(locks.map(({ host }) => host))} since ${claim.since} (${claim.holder})`,
                    expected: "no operation in progress",
                    next: isShutdownLock(claim)
                        ? `unless it is still running, ${SHUTDOWN_LOCK_ADVICE}`
                        : "wait for it to finish, or, if that process is gone, run `quorate resume` (with `--take-over` from another machine) or `quorate abort`",
                }),
            ),
        );
        return [...held, ...unreadable(facts.hostLocks)];
    },
};

function unreadable(locks: Observation["facts"]["hostLocks"]): Finding[] {
    return Object.entries(locks).flatMap(([subject, answer]) => {
        const why = answer.answered ? answer.value : answer.why;
        if (typeof why !== "string") return [];
        // A lock file that cannot be parsed still counts as a lock.
        return (answer.answered ? problem : warning)({
            subject,
            found: `its host lock cannot be read (${why})`,
            expected: "a valid lock file, or none",
            next: `inspect ${HOST_LOCK.file} on the host`,
        });
    });
}

/** Shows who holds the Lease. Only a warning: a rolling reboot holds it while the cluster serves. */
export const maintenanceLease: Check<Observation> = {
    name: "maintenance-lease",
    title: "no run holds the maintenance Lease",

    findings({ facts: { lease, kubernetes, observedAt } }) {
        const report = (found: string, next: string) =>
            warning({ subject: "Lease kube-system/quorate-maintenance", found, expected: "no holder", next });
        if (!lease.answered)
            return kubernetes.answered ? [report(`cannot be read (${lease.why})`, "inspect it with kubectl")] : [];
        if (lease.value === undefined || lease.value.holder === "") return [];
        const { holder, lender, acquiredAt, renewedAt } = lease.value;
        const held = `held by ${holder} since ${acquiredAt.toISOString()}`;
        const next = afterInterruption(lender || holder);
        if (isLive(lease.value, observedAt))
            return [{ ...report(held, `wait for that run to finish; if it has stopped, ${next}`), kind: "live-lease" }];
        return [{ ...report(`${held}, and not renewed since ${renewedAt.toISOString()}`, next), kind: "stale-lease" }];
    },
};

/** Whether a Lease has a holder that has renewed it recently. */
export function isLive({ holder, renewedAt, durationSeconds }: LeaseRecord, now: Date): boolean {
    return holder !== "" && now.getTime() - renewedAt.getTime() <= durationSeconds * GRACE_FACTOR * 1000;
}

function afterInterruption(holder: string): string {
    const runId = parseHolder(holder)?.runId;
    if (runId === undefined) return `find out what ${holder} is; quorate did not write this holder`;
    if (isUpRun(runId)) return "rerun `pulumi up`; if that has nothing to change, run `quorate abort`";
    if (isPlanning(holder)) return "that run left nothing to resume, so the next run takes the lock";
    return `run \`quorate resume\` on that run's machine, or \`quorate abort --run ${runId}\` on any`;
}
