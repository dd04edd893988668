import { isIP } from "node:net";
import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, hasApiServer, inventoryMembers } from "../../../model/inventory";
import { hostOfUrl } from "../../../model/ipFamily";
import { memberUnit } from "../../../steps/host/hostUnits";
import { refuseMissingHook } from "../../adapters/loadBalancers/hook/refuseMissingHook";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { HostKeyError, OtherMachineError, UnreachableError } from "../../adapters/ssh/remote";
import { errorLine, RefusedError } from "../../base/errors";
import { withoutName } from "../../base/withoutName";
import { readMemberLog } from "../../checks/memberWords";
import { type RecoveryPorts, restoreId, restoreIdsOf, type Survey } from "../../ports/recoveryPorts";
import type { Report } from "../../ports/report";
import { lockedCommand } from "../../ports/restore";
import { remediesFor } from "../../ports/distributions/distribution";
import { RESUME } from "../../engine/action";
import { hostJob, type Job, type Proposal } from "../../engine/run";
import type { SshCluster } from "../../engine/session";
import { alarmAdvice, refuseExpired, refuseProblems, requireMember } from "../../phases/etcd/preflight";
import { hasNewData } from "../../phases/etcd/swapData";
import { drainable, RECOVER, type RecoverContext } from "./phases";
import { planWithSurvivor, planRecovery, type RecoveryPlan, type SurvivingData } from "./planRecovery";

// `quorate recover` restores etcd's quorum after most members are permanently lost. This file inspects the members, and
// plans the job. A rerun continues an interrupted recovery from the state on the hosts.

const SUBJECT = "recovery of etcd";
const NO_MEMBER = "it has no etcd manifest or unit, as after a reinstall";

/** How long a cluster without a leader gets to elect one. */
const ELECTION_SECONDS = 15;

/** The options of `quorate recover`. */
export interface RecoverRequest {
    /** Hosts whose data is lost although they respond. */
    readonly gone: readonly string[];
    readonly abort?: boolean;
    /** Prints what the plan waits for. */
    readonly report?: Report | undefined;
}

/** @throws ConfigError, RefusedError */
export function recoverJob(cluster: SshCluster, { gone, abort = false, report }: RecoverRequest): Job<RecoverContext> {
    const { inventory, recovery: ports } = cluster;
    gone.forEach((host) => requireMember(inventory, host));
    if (inventory.etcd.topology === "stacked") refuseMissingHook(RECOVER.command, inventory);
    const command = commandOf(gone);
    // Kubelets restart by themselves, and start their static pods. Stopped units must be started here.
    let mayBeStopped = inventoryMembers(inventory).some((host) => memberUnit(inventory, host) !== undefined);
    // The hosts with which an earlier plan has waited for an election. The plan after the prompt need not wait again.
    let waitedWith: string | undefined;
    const isQuorate = (all: readonly string[], surviving: readonly string[]): Promise<boolean> => {
        const wait = { seconds: waitedWith === surviving.join() ? 0 : ELECTION_SECONDS, report };
        waitedWith = surviving.join();
        return hasQuorum(all, ports, wait);
    };
    // Takes over an interrupted member replacement too, which cannot continue without quorum.
    const takesOver = /^quorate (recover|etcd replace)/;
    return hostJob(cluster, { command, needsConsent: true, takesOver }, async (found) => {
        const { interrupted, storedState } = found;
        await refuseExpired(SUBJECT, { inventory, ports });
        const members = await readSurvivingData(cluster, found, gone);
        const surviving = members.filter(({ isGone }) => !isGone).map(({ host }) => host);
        const all = members.map(({ host }) => host);
        const servers = [...storedState.keys()].filter((host) => !all.includes(host));
        const own = interrupted && lockedCommand(interrupted).startsWith(RECOVER.command) ? interrupted : undefined;
        const ids = [...storedState.values()].flatMap(restoreIdsOf);
        const id = own?.id ?? restoreId(ports.clock.now(), { ids, revision: 0 });
        // Once a member's data is being swapped, that member is the survivor: the others may have less by now, or have joined it.
        const [swapping, swapStates] = [...storedState].find(([, { kept }]) => kept.includes(id)) ?? [];
        const settings = { id, servers, members: surviving, stopping: [], endpoints: all, gone: [] };
        const base = { action: RECOVER, settings, hostLock: { hosts: [...surviving, ...servers], id } };

        // First restart the members that an interrupted command may have stopped. A stopped member reports no state,
        // and may complete a quorum with hosts that have come back.
        if (interrupted !== undefined && swapping === undefined && mayBeStopped) {
            const hostLock = { ...base.hostLock, id: interrupted.id, command: lockedCommand(interrupted) };
            const steps = [{ sequence: "after an interruption", hosts: surviving, mode: "finish" as const }];
            const text = `An interrupted command may have stopped etcd on ${surviving.join(", ")}. Would start it there, then roll back if it has quorum again, or else recover from the member with the newest log.`;
            return { ...base, hostLock, steps, text, replan: () => void (mayBeStopped = false) };
        }
        const isSwapped = swapStates !== undefined && hasNewData(swapStates, id);
        if (!isSwapped && (await isQuorate(all, surviving))) {
            if (own === undefined) throw await refusalWithQuorum(ports);
            const steps = [{ sequence: "quorum is back", hosts: surviving, mode: "finish" as const }];
            const text = "etcd has quorum again. Would roll back the interrupted recovery.";
            return {
                ...base,
                steps,
                text,
                result: () => ({ text: "the recovery is rolled back; etcd runs with its previous data" }),
            };
        }
        if (abort && swapping === undefined)
            throw new RefusedError(
                "rollback of the recovery",
                ["the old etcd cluster has no quorum"],
                `bring its hosts back first, or finish with \`${RESUME}\``,
            );
        const plan = swapping === undefined ? await planNew(cluster, members) : planWithSurvivor(swapping, members);
        const { survivor, others } = plan;
        const endpoints = [survivor, ...others];
        return {
            ...base,
            settings: {
                id,
                servers,
                members: [survivor],
                stopping: isSwapped ? [] : endpoints,
                endpoints,
                gone: plan.gone,
                alternative: plan.hasAlternative && commandOf([...gone, survivor]),
            },
            steps: endpoints.map((host) => ({
                sequence: host === survivor ? "survivor" : "other survivor",
                hosts: [host],
                mode: "finish",
            })),
            ...recoveryTexts(inventory, plan, id, members),
        };
    });
}

/** Chooses the survivor. @throws RefusedError, also if a later step could not handle a member's configuration */
async function planNew({ inventory, recovery }: SshCluster, members: readonly SurvivingData[]): Promise<RecoveryPlan> {
    // Peer URLs must be IP addresses, because the recovery's temporary members listen on them.
    const named = inventory.etcd.members.filter(({ peerUrl }) => !isIP(hostOfUrl(peerUrl)));
    refuseProblems(SUBJECT, [
        ...members.map(({ host, dataProblem }) => [host, dataProblem] as const),
        ...named.map(({ host, peerUrl }) => [host, `its peer URL ${peerUrl} has no IP address`] as const),
    ]);
    const plan = planRecovery(await withLogs(members, recovery), readMemberLog(inventory));
    const others = members.filter(({ host }) => plan.others.includes(host));
    refuseProblems(
        SUBJECT,
        others.map(({ host, joinProblem }) => [host, joinProblem]),
    );
    return plan;
}

function commandOf(gone: readonly string[]): string {
    return [RECOVER.command, ...(gone.length === 0 ? [] : ["--gone", ...gone])].join(" ");
}

/** What each member's host still has. @throws RemoteError for a host whose commands fail, unless it is named as gone */
async function readSurvivingData(
    { inventory, recovery: ports }: SshCluster,
    { failures }: Survey,
    gone: readonly string[],
): Promise<SurvivingData[]> {
    // A host with another key or identity was reinstalled.
    const signsOfLoss = [UnreachableError, HostKeyError, OtherMachineError];
    for (const [host, error] of failures)
        if (!signsOfLoss.some((sign) => error instanceof sign) && !gone.includes(host)) throw error;
    return Promise.all(
        inventoryMembers(inventory).map(async ({ name: host }) => {
            const lost = (whyGone: string) => ({ host, isGone: true, whyGone, data: undefined });
            if (failures.has(host)) return lost(withoutName(errorLine(failures.get(host)), host));
            const { isMember, data, ...problems } = await ports.recovery.remains(host);
            if (!isMember && gone.includes(host)) return lost(NO_MEMBER);
            const remains = { host, isGone: !isMember, data: gone.includes(host) ? undefined : data, ...problems };
            return isMember ? remains : { ...remains, whyGone: NO_MEMBER };
        }),
    );
}

/** Adds which members are learners or corrupt and, where there is a choice, the last entries of their logs. */
function withLogs(members: readonly SurvivingData[], ports: RecoveryPorts): Promise<SurvivingData[]> {
    const hasChoice = members.filter(({ data }) => data !== undefined).length > 1;
    return Promise.all(
        members.map(async (member) => {
            if (member.data === undefined) return member;
            const status = await ports.memberStatus(member.host).catch(() => undefined);
            return {
                ...member,
                isLearner: status?.learner === true,
                isCorrupt: status?.isCorrupt === true,
                last: hasChoice ? await ports.recovery.lastEntry(member.host) : undefined,
            };
        }),
    );
}

/**
 * Whether etcd serves a linearizable request within the time of an election, or at least a voter has a leader by then:
 * with slow disks, that is the only sign of quorum. Learners do not count, because they remember the last leader.
 */
export async function hasQuorum(
    hosts: readonly string[],
    ports: Pick<RecoveryPorts, "etcd" | "memberStatus" | "clock">,
    { seconds, report }: { readonly seconds: number; readonly report?: Report | undefined } = {
        seconds: ELECTION_SECONDS,
    },
): Promise<boolean> {
    const end = ports.clock.monotonic() + seconds * 1000;
    report?.(
        seconds > 0
            ? `checking for up to ${seconds}s whether etcd elects a leader`
            : "checking that etcd still has no quorum",
    );
    while (!(await ports.etcd.view().then(Boolean, () => false))) {
        if (ports.clock.monotonic() >= end) return hasLeader(hosts, ports);
        await ports.clock.pause(1000);
    }
    return true;
}

async function hasLeader(hosts: readonly string[], ports: Pick<RecoveryPorts, "memberStatus">): Promise<boolean> {
    const statuses = await Promise.all(hosts.map((host) => ports.memberStatus(host).catch(() => undefined)));
    return statuses.some((status) => status?.learner === false && status.leaderId !== undefined);
}

async function refusalWithQuorum({ etcd }: RecoveryPorts): Promise<RefusedError> {
    const advice =
        (await etcd.view().then(alarmAdvice, () => undefined)) ??
        "for a single member, use `quorate etcd replace` or `quorate etcd remove`; to return to an earlier state, use `quorate restore`";
    return new RefusedError(SUBJECT, ["it has quorum"], `nothing was changed; ${advice}`);
}

/** A recovery's plan in words, and its last message with the steps that replace the lost hosts. */
function recoveryTexts(
    inventory: ClusterInventory,
    plan: RecoveryPlan,
    id: string,
    members: readonly SurvivingData[],
): Pick<Proposal<RecoverContext>, "text" | "result"> {
    const { survivor, others, gone, isCorrupt } = plan;
    const corrupt = `${survivor} has the alarm CORRUPT, and no intact member survives: the recovered data may be wrong. Once the lost hosts are replaced, restore a snapshot with \`quorate restore\`.`;
    const warnings = isCorrupt ? [corrupt] : [];
    const givenUp = `${gone.join(", ")} would be given up permanently. Writes that only they had are lost, and they must never start again with their disks.`;
    // The member of a host that misses a restore is removed while the host is off, so nothing on its disk shows that.
    const isAlone = members.every(({ host, data }) => host === survivor || data === undefined);
    const outdated = `No other member's data is left to compare. If ${survivor} has been out of service, as during a restore, its data is from before that: then restore a newer snapshot afterwards with \`quorate restore\`.`;
    const text = [
        `Would create a new etcd cluster from the data of ${survivor}.`,
        ...(others.length === 0 ? [] : [`${others.join(", ")} would join it as new members.`]),
        ...(gone.length === 0 ? [] : [givenUp]),
        ...members.flatMap(({ host, whyGone }) => (gone.includes(host) ? `  ${host}: ${whyGone}` : [])),
        ...(isAlone ? [outdated] : []),
        ...warnings,
    ].join("\n");
    const directory = layoutOf(inventoryHost(inventory, survivor)).etcdDataDirectory;
    const next = gone.length === 0 ? "" : `; next, ${nextSteps(inventory, plan)}`;
    const done = `etcd is recovered from ${survivor}, which keeps its previous data as ${directory}/before-${id}${next}`;
    return { text, result: () => ({ text: [done, ...warnings].join("\n") }) };
}

function nextSteps(inventory: ClusterInventory, { survivor, gone }: RecoveryPlan): string {
    const { replaceLostControlPlanes, replaceLostMembers } = remediesFor(inventory);
    const remedy = gone.every((host) => hasApiServer(inventory, host)) ? replaceLostControlPlanes : replaceLostMembers;
    return remedy({
        survivor: inventoryHost(inventory, survivor),
        // The inventory's address is IPv4 even if the cluster's first family is IPv6.
        lost: inventory.etcd.members
            .filter(({ host }) => gone.includes(host))
            .map(({ host, peerUrl }) => ({ ...inventoryHost(inventory, host), address: hostOfUrl(peerUrl) })),
        drained: drainable(inventory, gone),
        knowsBalancers: inventory.foundingId !== undefined || inventory.loadBalancers.length > 0,
    });
}
