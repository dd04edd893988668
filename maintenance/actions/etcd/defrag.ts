import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, hasApiServer, inventoryMembers } from "../../../model/inventory";
import { mebibytes } from "../../../model/mebibytes";
import { refuseMissingHook } from "../../adapters/loadBalancers/hook/refuseMissingHook";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { until, untilOrLast } from "../../base/until";
import { MEMBERSHIP } from "../../checks/checks";
import { reasons } from "../../checks/evaluate";
import { settableBalancers } from "../../ports/balancers";
import type { EtcdView } from "../../ports/etcd";
import type { MemberDatabase } from "../../ports/etcdMaintenance";
import { needsEveryMember } from "../../ports/outages";
import { type Action, RESUME, singlePhase } from "../../engine/action";
import { withLast } from "../../engine/plan";
import { hostJob, type Job } from "../../engine/run";
import type { SshCluster } from "../../engine/session";
import { refuseDrained, requireQuorum } from "../../phases/etcd/preflight";
import type { HostScope, RecoveryContext } from "../../phases/hostScope";

// `quorate etcd defrag` and `quorate etcd compact`.

/** A member's database size in bytes, before and after its defragmentation. */
export interface Defragmented {
    readonly host: string;
    readonly before: number;
    readonly after: number;
}

/** `quorate etcd defrag -o json` */
export interface DefragResult {
    readonly members: Defragmented[];
}

/** `quorate etcd defrag --dry-run -o json`, in the order of the defragmentation. */
export interface DefragPlan {
    readonly members: readonly (MemberDatabase & { readonly host: string; readonly defragment: boolean })[];
}

/** `quorate etcd compact -o json` */
export interface CompactResult {
    readonly revision: number | null;
    readonly host: string;
    readonly bytes: number;
    readonly bytesInUse: number;
}

type MemberScope = HostScope<RecoveryContext<DefragResult>>;

/** The timeout for a member to catch up after its defragmentation. */
const HEALTHY_DEADLINE = Duration.seconds(60);

/** Checks that all members are healthy, and that no alarm forbids a defragmentation (TRAPS 8). */
const gateMembers: Phase<MemberScope> = {
    name: "gate",
    purpose: "check",
    title: () => "check that all etcd members are healthy",
    async run({ host, inventory, ports, progress }) {
        const found = await untilOrLast({
            deadline: HEALTHY_DEADLINE,
            clock: ports.clock,
            observe: async () =>
                reasons(MEMBERSHIP, {
                    inventory,
                    etcd: await ports.etcd.view().catch(errorLine),
                    goingDown: [],
                    runId: "",
                }),
            satisfied: (why) => why.length === 0,
            describe: (why) => why.join("; "),
            report: (why) => progress.report(why),
        });
        if (found.length === 0) return;
        const next = "nothing was done to it; fix this and run again";
        throw new RefusedError(`defragmentation of ${host.name}`, [found.join("; ")], next);
    },
};

/**
 * Takes the host's API server out of rotation, because its etcd member does not respond during the defragmentation. A
 * server that the operator has drained is left as it is.
 */
const drainApi: Phase<MemberScope> = {
    name: "withdraw-api",
    purpose: "traffic",
    title: ({ host }) => `take ${host.name} out of the API's rotation`,
    shouldRun: ({ host, inventory }) => hasApiServer(inventory, host.name) && settableBalancers(inventory).length > 0,
    async run({ host: { name }, ports, notes, progress }) {
        const canGo = (await ports.balancers.observe()).every(({ unreachable, servers }) => {
            const ready = servers.filter(
                ({ purpose, administrative }) => purpose === "api" && administrative === "ready",
            );
            return (
                unreachable === undefined &&
                ready.some(({ host }) => host === name) &&
                ready.some(({ host, up }) => host !== name && up)
            );
        });
        if (!canGo)
            return progress.warn(
                "the load balancers stay as they are: it is drained already, or no other server is ready",
            );
        // Also record the drain on the host, so that a run that takes over from this one can revert it.
        await ports.restore.markDrained(name, true);
        await notes.write("drained", "yes");
        await ports.balancers.setApi(name, "drain");
        await ports.balancers.endApiConnections(name);
    },
    undo: (scope) => undrainApi.run(scope),
};

const undrainApi: Phase<MemberScope> = {
    name: "restore-api",
    purpose: "traffic",
    title: ({ host }) => `return ${host.name} to the API's rotation`,
    shouldRun: ({ notes }) => notes.read("drained") !== undefined,
    async run({ host, ports, notes }) {
        if (notes.read("drained") === undefined) return;
        await ports.balancers.setApi(host.name, "ready");
        await ports.restore.markDrained(host.name, false).catch(() => undefined);
    },
};

/** Returns when the member responds again. */
export const defragment: Phase<MemberScope> = {
    name: "defragment",
    purpose: "change",
    title: ({ host }) => `transfer leadership away from ${host.name}, and defragment its database`,
    async run({ host: { name: host }, ports: { etcd, etcdMaintenance, clock }, settings }) {
        const { members } = await etcd.view();
        if (members.filter(({ learner }) => !learner).length > 1) await etcd.moveLeaderAway(host);
        const before = (await etcdMaintenance.database(host)).bytes;
        await etcdMaintenance.defragment(host);
        await until({
            what: `the etcd member of ${host} to respond`,
            deadline: HEALTHY_DEADLINE,
            clock,
            observe: () => etcd.view().then((now) => whyUnhealthy(now, host), errorLine),
            satisfied: (why) => why === undefined,
            describe: String,
        });
        settings.members.push({ host, before, after: (await etcdMaintenance.database(host)).bytes });
    },
};

function whyUnhealthy({ members }: EtcdView, host: string): string | undefined {
    const member = members.find((each) => each.host === host);
    return member === undefined ? "it is not listed" : member.unhealthy;
}

export const DEFRAG: Action<RecoveryContext<DefragResult>> = {
    name: "defrag",
    noun: "defragmentation",
    command: "quorate etcd defrag",
    resumeCommand: RESUME,
    sequences: {
        member: { away: [[gateMembers], [drainApi]], change: defragment, back: [[undrainApi]], rollback: "always" },
    },
};

/** One member at a time, the leader last. */
export function defragJob(
    cluster: SshCluster,
    { force }: { readonly force: boolean },
): Job<RecoveryContext<DefragResult>> {
    const { inventory, recovery: ports } = cluster;
    refuseMissingHook(DEFRAG.command, inventory);
    return hostJob(cluster, { command: `${DEFRAG.command}${force ? " --force" : ""}`, isRoutine: true }, async () => {
        const { leader } = await requireQuorum(DEFRAG.noun, { inventory, ports });
        const hosts = withLast(
            inventory.etcd.members.map(({ host }) => host),
            leader,
        );
        refuseDrained(DEFRAG.noun, hosts, await ports.drains());
        const members = await Promise.all(
            hosts.map(async (host) => {
                const database = await ports.etcdMaintenance.database(host);
                return { host, ...database, defragment: force || needsDefrag(database) };
            }),
        );
        const steps = members
            .filter((member) => member.defragment)
            .map(({ host }) => ({ sequence: "member", hosts: [host] }));
        const lines = members.map(
            (member) => `would ${member.defragment ? "defragment" : "skip"} ${member.host}: ${freeSpace(member)}`,
        );
        const data: DefragResult = { members: [] };
        const nothing = "no database has much free space; --force defragments all";
        return {
            action: DEFRAG,
            settings: data,
            steps,
            text: lines.join("\n"),
            notice: steps.length === 0 ? "" : waitingRequests(inventory),
            data: { members } satisfies DefragPlan,
            result: () => ({ text: data.members.map(freedText).join("\n") || nothing, data }),
        };
    });
}

/** Why API requests cannot be kept from a member that is being defragmented; empty if they can. */
function waitingRequests(inventory: ClusterInventory): string {
    const because = (why: string): string => `API requests wait while a member is defragmented, because ${why}.`;
    if (needsEveryMember(inventory)) return because("etcd needs every member for quorum");
    const isExternal = inventoryMembers(inventory).some(
        (host) => host.role !== "control-plane" || layoutOf(host).etcdUnit !== undefined,
    );
    if (isExternal) return because("every API server uses every member");
    const backends = settableBalancers(inventory).flatMap((balancer) => balancer.backends);
    if (backends.some(({ purpose }) => purpose === "api")) return "";
    return because("quorate controls no load balancer that could send them to another API server");
}

/** As etcd's own alert etcdDatabaseHighFragmentationRatio: less than half is in use, and at least 100 MiB is free. */
function needsDefrag({ bytes, bytesInUse }: MemberDatabase): boolean {
    return bytesInUse < bytes / 2 && bytes - bytesInUse >= 100 * 2 ** 20;
}

function freeSpace({ bytes, bytesInUse }: Pick<MemberDatabase, "bytes" | "bytesInUse">): string {
    return `${mebibytes(bytes - bytesInUse)} of ${mebibytes(bytes)} are free`;
}

/** One line of a result. */
export function freedText({ host, before, after }: Defragmented): string {
    return `${host}: from ${mebibytes(before)} to ${mebibytes(after)}, ${mebibytes(before - after)} freed`;
}

type CompactContext = RecoveryContext<{ result: CompactResult }>;

export const COMPACT: Action<CompactContext> = {
    name: "compact",
    noun: "compaction",
    command: "quorate etcd compact",
    resumeCommand: RESUME,
    sequences: {
        compact: singlePhase<CompactContext["settings"]>({
            name: "compact",
            purpose: "change",
            title: () => "discard old revisions",
            async run({ settings, ports: { etcdMaintenance } }) {
                const { host, revision } = settings.result;
                if (revision !== null) await etcdMaintenance.compact(host, revision);
                const { bytes, bytesInUse } = await etcdMaintenance.database(host);
                settings.result = { revision, host, bytes, bytesInUse };
            },
        }),
    },
};

/** Discards the revisions that are older than `keep`. */
export function compactJob(cluster: SshCluster, { keep }: { readonly keep: Duration }): Job<CompactContext> {
    const { inventory, recovery: ports } = cluster;
    return hostJob(cluster, { command: `${COMPACT.command} --keep ${keep}`, isRoutine: true }, async () => {
        const { members } = await requireQuorum(COMPACT.noun, { inventory, ports });
        const host = members.find((member) => member.host !== "" && member.started && !member.unhealthy)?.host;
        const why = members.map((member) => `${member.host}: ${member.unhealthy ?? ""}`);
        if (host === undefined) throw new RefusedError(COMPACT.noun, why, "nothing was changed; see `quorate status`");
        const revision = (await ports.etcdMaintenance.revisionBefore(host, keep.milliseconds)) ?? null;
        const settings = { result: { revision, host, bytes: 0, bytesInUse: 0 } };
        const done =
            revision === null
                ? `everything older than ${keep} is compacted already`
                : `etcd is compacted to revision ${revision}`;
        const next = "`quorate etcd defrag` returns that space to the file system";
        return {
            action: COMPACT,
            settings,
            steps: [{ sequence: "compact", hosts: [] }],
            text: revision === null ? `Nothing to do: ${done}.` : `Would compact etcd to revision ${revision}.`,
            result: () => ({
                text: `${done}; ${freeSpace(settings.result)} in the database of ${host}; ${next}`,
                data: settings.result,
            }),
        };
    });
}
