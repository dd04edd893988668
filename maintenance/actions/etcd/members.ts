import { layoutOf } from "../../../model/hostLayout";
import { hasApiServer } from "../../../model/inventory";
import { QUORATE_REMEDIES, type Remedies } from "../../../model/remedies";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { refuseMissingHook } from "../../adapters/loadBalancers/hook/refuseMissingHook";
import { errorLine, RefusedError } from "../../base/errors";
import { type EtcdMemberView, type EtcdView, isCorrupt, isHealthyVoter, UNIDENTIFIED_MEMBER } from "../../ports/etcd";
import { lockedCommand } from "../../ports/restore";
import { restoreId } from "../../ports/recoveryPorts";
import { remediesFor } from "../../ports/distributions/distribution";
import { type Action, RESUME, type Sequence, singlePhase } from "../../engine/action";
import type { Step } from "../../engine/plan";
import { hostJob, type Job } from "../../engine/run";
import type { SshCluster } from "../../engine/session";
import {
    alarmAdvice,
    corruptHosts,
    lackOfQuorum,
    refuseDrained,
    refuseExpired,
    refuseProblems,
    requireMember,
    requireQuorum,
} from "../../phases/etcd/preflight";
import { checkReplacement, promoteLearner, REPLACE_MEMBER } from "../../phases/etcd/replaceMember";
import type { RecoveryContext } from "../../phases/hostScope";

// The commands that change one etcd member: transfer leadership, promote, remove and replace.

/** A host, or the ID of a member that has none. */
type MemberContext = RecoveryContext<{ readonly member: string }>;

/**
 * A job that changes one member. It may run while an interrupted replacement holds the host lock, because that
 * replacement may depend on it, for example on the removal of a dead member.
 */
function memberJob(
    cluster: SshCluster,
    action: Action<MemberContext>,
    argument: string | undefined,
    propose: (
        isResumed: boolean,
    ) => Promise<{ readonly member: string; readonly would?: string; readonly done: string }>,
): Job<MemberContext> {
    const command = `${action.command} ${argument ?? ""}`.trim();
    const needsConsent = action === REMOVE;
    return hostJob(cluster, { command, needsConsent, unblocks: /^quorate etcd replace/ }, async (found) => {
        const { member, would, done } = await propose(found.replaced.some((lock) => lockedCommand(lock) === command));
        const hosts = action === PROMOTE ? [member] : [];
        const steps = would === undefined ? [] : [{ sequence: action.name, hosts }];
        return {
            action,
            settings: { member },
            steps,
            text: would ?? `Nothing to do: ${done}.`,
            result: () => ({ text: done }),
        };
    });
}

function memberAction(name: string, noun: string, sequence: Sequence<MemberContext>): Action<MemberContext> {
    return { name, noun, command: `quorate etcd ${name}`, resumeCommand: RESUME, sequences: { [name]: sequence } };
}

export const MOVE_LEADER = memberAction(
    "move-leader",
    "transfer of etcd's leadership",
    singlePhase<MemberContext["settings"]>({
        name: "move-leader",
        purpose: "change",
        title: () => "transfer the leadership",
        run: ({ settings, ports }) => ports.membership.moveLeaderTo(settings.member),
    }),
);

/** Transfers leadership to a host's member, or to any other one. @throws ConfigError */
export function moveLeaderJob(cluster: SshCluster, to: string | undefined): Job<MemberContext> {
    if (to !== undefined) requireMember(cluster.inventory, to);
    return memberJob(cluster, MOVE_LEADER, to, async () => {
        const { leader, successors } = await cluster.recovery.membership.leadership();
        const drains = await cluster.recovery.drains();
        const member = to ?? successors.find((host) => !Object.hasOwn(drains, host));
        const next = "see `quorate etcd members`";
        if (member === undefined || leader === undefined)
            throw new RefusedError(MOVE_LEADER.noun, ["no other member can lead"], next);
        if (member === leader) return { member, done: `${leader} is the etcd leader already` };
        refuseDrained(MOVE_LEADER.noun, [member], drains);
        if (!successors.includes(member))
            throw new RefusedError(
                MOVE_LEADER.noun,
                [`the member of ${member} does not respond, or is a learner`],
                next,
            );
        return {
            member,
            would: `Would transfer etcd's leadership from ${leader} to ${member}.`,
            done: `${member} is the etcd leader`,
        };
    });
}

export const PROMOTE = memberAction("promote", "promotion", {
    away: [],
    change: promoteLearner,
    back: [],
    rollback: "always",
});

/** Promotes a learner to a voting member. @throws ConfigError */
export function promoteJob(cluster: SshCluster, member: string): Job<MemberContext> {
    const { inventory, recovery: ports } = cluster;
    requireMember(inventory, member);
    return memberJob(cluster, PROMOTE, member, async () => {
        const subject = `promotion of ${member}`;
        const { learner, started } = memberNamed(await requireQuorum(subject, { inventory, ports }), member);
        const done = `the etcd member of ${member} is a voting member`;
        if (!learner) return { member, done: `${done} already` };
        if (started) return { member, would: `Would promote the learner on ${member} to a voting member.`, done };
        const next = `${remediesFor(inventory).finishJoin}, or ${remediesFor(inventory).replaceMember(member)}`;
        throw new RefusedError(subject, ["its etcd member was added and has never started"], next);
    });
}

export const REMOVE = memberAction(
    "remove",
    "removal",
    singlePhase<MemberContext["settings"]>({
        name: "remove-member",
        purpose: "change",
        title: () => "remove the member if it stays unresponsive",
        async run({ inventory, settings: { member }, ports }) {
            // A member that is only slow, or is starting, is not dead. `pulumi up` waits just as long.
            if (memberNamed(await ports.etcd.view(), member).host !== "") await ports.clock.pause(15_000);
            await ports.membership.remove(planRemoval(await ports.etcd.view(), member, remediesFor(inventory)));
        },
    }),
);

/** Removes a member that is dead or unknown. */
export function removeJob(cluster: SshCluster, name: string): Job<MemberContext> {
    const { inventory, recovery: ports } = cluster;
    return memberJob(cluster, REMOVE, name, async (isResumed) => {
        const view = await requireQuorum(`removal of etcd member ${name}`, { inventory, ports });
        if (isResumed && findMember(view, name) === undefined) return { member: name, done: `${name} is removed` };
        const { id, host } = planRemoval(view, name, remediesFor(inventory));
        const who = host === "" ? `member ${id}` : `member ${id} of ${host}`;
        return { member: id, would: `Would remove ${who} from etcd.`, done: `${who} is removed` };
    });
}

/** An empty name, as from an unset shell variable, must not match a member that has no host. */
function findMember({ members }: Pick<EtcdView, "members">, name: string): EtcdMemberView | undefined {
    return members.find(({ host, id }) => (host !== "" && host === name) || id === name.toLowerCase());
}

/** Finds a member by host or ID. Pure. @throws RefusedError naming all members if there is no match */
function memberNamed({ members }: Pick<EtcdView, "members">, name: string): EtcdMemberView {
    const found = findMember({ members }, name);
    if (found !== undefined) return found;
    const all = members.map(({ host, id }) => (host === "" ? id : `${host} (${id})`)).join(", ");
    throw new RefusedError(`etcd member ${name}`, ["etcd has no member with that host or ID"], `it has ${all}`);
}

/** The member that may be removed by itself: one that is dead, or on no configured host. Pure. @throws RefusedError */
export function planRemoval(view: EtcdView, name: string, remedies: Remedies = QUORATE_REMEDIES): EtcdMemberView {
    const member = memberNamed(view, name);
    const subject = `removal of etcd member ${name}`;
    if (member.host !== "" && isHealthyVoter(member))
        throw new RefusedError(
            subject,
            [`it is healthy, and its host ${member.host} is in the configuration`],
            remedies.retireHost,
        );
    const noQuorum = lackOfQuorum(view, member.id);
    if (noQuorum !== "") throw new RefusedError(subject, [noQuorum], "bring other members back first");
    return member;
}

type ReplaceContext = RecoveryContext<{ readonly id: string }>;

export const REPLACE: Action<ReplaceContext> = {
    name: "replace",
    noun: "replacement",
    command: "quorate etcd replace",
    resumeCommand: RESUME,
    sequences: { member: REPLACE_MEMBER },
};

/** Replaces a host's member with a new one that gets its data from the others. @throws ConfigError, RefusedError */
export function replaceJob(
    cluster: SshCluster,
    host: string,
    { evenHealthy, abort = false }: { readonly evenHealthy: boolean; readonly abort?: boolean },
): Job<ReplaceContext> {
    const { inventory, recovery: ports } = cluster;
    requireMember(inventory, host);
    if (hasApiServer(inventory, host)) refuseMissingHook(REPLACE.command, inventory);
    const subject = `replacement of the etcd member of ${host}`;
    // An abort restarts the old member, or finishes a replacement whose data is already set aside.
    return hostJob(cluster, { command: `${REPLACE.command} ${host}`, needsConsent: !abort }, async (found) => {
        const { interrupted } = found;
        if (!found.storedState.has(host))
            throw new RefusedError(
                subject,
                [errorLine(found.failures.get(host))],
                `nothing was changed; bring the host back, or ${remediesFor(inventory).replaceHost(host)}; without quorum, run \`quorate recover\` first`,
            );
        const { aside, begun } = interrupted
            ? await ports.replacement.storedState(host, interrupted.id)
            : { aside: false, begun: false };
        const proposal = (id: string, mode: Step["mode"], text: string, done: string) => ({
            action: REPLACE,
            settings: { id },
            steps: [{ sequence: "member", hosts: [host], mode }],
            hostLock: { hosts: [host], id },
            text,
            result: () => ({ text: done }),
        });
        if (abort && interrupted && !aside)
            return proposal(
                interrupted.id,
                "undo",
                `Would restart the etcd member of ${host} with its data.`,
                `the ${subject} is rolled back`,
            );

        await refuseExpired(subject, { inventory, ports });
        const view = await requireQuorum(subject, { inventory, ports });
        checkReplacement(view, { host, evenHealthy: evenHealthy || interrupted !== undefined, hasNewMember: begun });
        if (interrupted === undefined) refuseOtherAlarm(subject, view, host);
        if (!aside) requireIntactMember(subject, view, host);
        if (!aside) await requireReplaceable(subject, cluster, host);
        // Start over if the interrupted replacement's new member has been removed since: its data is no longer usable.
        const isVoid = begun && !view.members.some((member) => member.host === host);
        const id = interrupted && !isVoid ? interrupted.id : restoreId(ports.clock.now());
        const downtime = hasApiServer(inventory, host) ? " Its API server is down meanwhile." : "";
        return proposal(
            id,
            interrupted && "finish",
            `Would replace the etcd member of ${host} with a new one that gets its data from the others.${downtime} The old data is kept on the host.`,
            `the etcd member of ${host} is replaced; its old data is kept there as ${layoutOf(inventoryHost(inventory, host)).etcdDataDirectory}/replaced-${id}`,
        );
    });
}

/** @throws RefusedError or RemoteError if a new member could not start on this host */
async function requireReplaceable(subject: string, { inventory, recovery }: SshCluster, host: string): Promise<void> {
    const { isMember, dataProblem, joinProblem } = await recovery.recovery.remains(host);
    const next = `nothing was changed; restore that file, or if the host was reinstalled, ${remediesFor(inventory).replaceHost(host)}`;
    if (!isMember) throw new RefusedError(subject, [`${host} has no etcd manifest or unit`], next);
    refuseProblems(subject, [[host, dataProblem ?? joinProblem]]);
    await recovery.replacement.checkDiskSpace(host);
}

/** The new member gets its data from another one. */
function requireIntactMember(subject: string, view: EtcdView, host: string): void {
    if (view.members.some((member) => member.host !== host && !isCorrupt(member, view))) return;
    const next = "nothing was changed; restore a snapshot with `quorate restore`";
    throw new RefusedError(subject, ["every other etcd member has the alarm CORRUPT"], next);
}

/**
 * Refuses if etcd has an alarm that this replacement would not clear. etcd would keep rejecting writes, so the host's
 * API server could not start.
 */
function refuseOtherAlarm(subject: string, view: EtcdView, host: string): void {
    const advice = alarmAdvice(view);
    const corrupt = corruptHosts(view);
    const isDown = !view.members.some((member) => member.host === host && isHealthyVoter(member));
    const hasOwnCause =
        corrupt.includes(host) || corrupt.includes(UNIDENTIFIED_MEMBER) || (corrupt.length > 0 && isDown);
    if (advice === undefined || hasOwnCause) return;
    const alarms = new Set(view.alarms.map(({ alarm }) => alarm));
    throw new RefusedError(
        subject,
        [`etcd has the alarm ${[...alarms].join(" and ")}`],
        `nothing was changed; ${advice}`,
    );
}
