import { inventoryHosts, type ClusterInventory } from "../../model/inventory";
import { distributionOf } from "../ports/distributions/distribution";
import type { Observation } from "./facts/clusterFacts";
import { newestSnapshots } from "./facts/newestSnapshots";
import { formatAge } from "./formatAge";
import { problem, warning, type Check, type Finding } from "../base/check";

type Policy = NonNullable<ClusterInventory["snapshotPolicy"]>;

const NEXT = "read `journalctl -u quorate-snapshot` on the host, then run `quorate snapshot create`";

/** Scheduled etcd snapshots are taken, stored off the hosts, complete and not overdue (TRAPS 14). Passes if they are declined. */
export const snapshots: Check<Observation> = {
    name: "snapshots",
    title: "every store has a fresh snapshot of etcd",

    findings: (observation) => {
        const policy = observation.inventory.snapshotPolicy;
        if (policy === null) return unconfigured(observation.inventory);
        const hosts = inventoryHosts(observation.inventory, "control-plane");
        return [
            ...hosts.flatMap(({ name }) => timerFindings(observation, name, policy)),
            ...overdue(observation, policy),
            ...onlyOnHosts(observation.inventory, policy),
        ];
    },
};

/** Only a warning on another installer's cluster, because quorate cannot see the backups that other tools take there. */
function unconfigured(inventory: ClusterInventory): Finding[] {
    if (inventory.snapshotRecipients !== undefined) return [];
    const {
        remedies,
        snapshots: { areInstalled },
    } = distributionOf(inventory);
    const next = [
        `create a key with \`age-keygen -o ~/snapshots.key\` and keep it safe, then ${remedies.editKey("add these lines with its public key")}; \`recipients: []\` declines snapshots`,
        "snapshots:",
        "  recipients: [age1...]",
    ].join("\n");
    const found = "it has no etcd snapshots configured, so quorate cannot restore it";
    return [
        (areInstalled ? problem : warning)({ subject: `cluster ${inventory.clusterName}`, found, expected: "", next }),
    ];
}

/** Only a warning until a `pulumi up` that can record `allowLocalOnly` has run. That one also records the recipients. */
function onlyOnHosts(inventory: ClusterInventory, { stores, allowLocalOnly }: Policy): Finding[] {
    if (stores.length > 0 || allowLocalOnly) return [];
    const subject = `cluster ${inventory.clusterName}`;
    const found = "its snapshots are only on the control planes, and would be lost with them";
    const next = [
        "add an S3 or SFTP store under `snapshots` in the stack file, as below, and run `pulumi up`; `allowLocalOnly: true` there declines a store",
        "stores:",
        "  - { kind: s3, name: offsite, endpoint: https://s3.example.org, bucket: snapshots, accessKeyId: ID }",
    ].join("\n");
    return [(inventory.snapshotRecipients ? problem : warning)({ subject, found, expected: "", next })];
}

function timerFindings({ facts }: Observation, host: string, { alarmAgeMs }: Policy): Finding[] {
    const answer = facts.snapshots[host];
    if (answer === undefined) return [];
    const expected = "a check every 5 minutes whether a snapshot is due";
    if (!answer.answered) {
        const found = `its snapshot status cannot be read (${answer.why})`;
        return [warning({ subject: host, found, expected, next: "run `quorate snapshot list`" })];
    }
    const lastCheck = answer.value;
    const next = "check `systemctl status quorate-snapshot.timer` on the host; `quorate reconcile` starts it";
    const stalled = (what: string) => [problem({ subject: host, found: `its snapshot timer ${what}`, expected, next })];
    if (lastCheck === undefined) return stalled("has not run yet");
    const age = facts.observedAt.getTime() - lastCheck.lookedAt.getTime();
    if (age > alarmAgeMs) return stalled(`last ran ${formatAge(age)} ago`);
    if (lastCheck.failure === undefined) return [];
    const found = `its last snapshot failed: ${lastCheck.failure}`;
    return [problem({ subject: host, found, expected: "none", next: NEXT })];
}

function overdue(observation: Observation, { alarmAgeMs }: Policy): Finding[] {
    return newestSnapshots(observation).flatMap(({ place, takenAt }) => {
        const age = takenAt === null ? Infinity : observation.facts.observedAt.getTime() - takenAt.getTime();
        if (age <= alarmAgeMs) return [];
        return [
            problem({
                subject: place,
                found: takenAt === null ? "it has no snapshot" : `its newest snapshot is ${formatAge(age)} old`,
                expected: `a snapshot from the last ${formatAge(alarmAgeMs)}`,
                next: "run `quorate snapshot create`, which reports the cause",
            }),
        ];
    });
}
