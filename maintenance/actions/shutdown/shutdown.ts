import type { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { podNames } from "../../ports/pods";
import { lockableHosts, type RecoveryPorts, restoreId } from "../../ports/recoveryPorts";
import { lockedCommand } from "../../ports/restore";
import { isShutdownLock, type ShutdownRecord, type WholeCluster } from "../../ports/wholeCluster";
import { findingLines } from "../../base/check";
import { type Consent, isAccepted, type LossFinding, type OfferedLosses, offerOf } from "../../drain/checks/losses";
import type { Action } from "../../engine/action";
import { isUnfinished, type LockState } from "../../engine/lock/hostLock";
import type { Job, Proposal } from "../../engine/run";
import { summary } from "../../phases/waits";
import {
    byHandWarning,
    canTakeSnapshot,
    type Optional,
    readCluster,
    readHosts,
    readPower,
    readSaved,
    refuseLiveRun,
    refuseLosses,
    RISK,
} from "./readState";
import { WAVES } from "./podOrder";
import { planLines, type PowerResult, startCommand } from "./shared";
import type { ShutdownContext, ShutdownSettings } from "./shutdownContext";
import { SHUTDOWN } from "./shutdownPhases";
import { TimeLimit } from "./timeLimit";

/** The options of `quorate shutdown`. */
export interface ShutdownRequest {
    /** The time that a UPS has left. */
    readonly deadline?: Duration | undefined;
    /** When the command has started, by the monotonic clock. */
    readonly startedAt: number;
    /** The operator, if the plan will be confirmed at a prompt. */
    readonly asked?: string | undefined;
}

/**
 * Shuts down every host that responds. It takes only the host lock: the Lease could not be released once the API is down.
 * With a deadline, no other run and no failure of the lock stops it, because the power will fail anyway. An interrupted
 * restore then keeps its lock.
 */
export function shutdownJob(cluster: WholeCluster, request: ShutdownRequest): Job<ShutdownContext> {
    const { deadline, startedAt, asked } = request;
    const { inventory, recovery } = cluster;
    const limit = new TimeLimit(recovery.clock, deadline, startedAt);
    const claim: RecoveryPorts["restore"]["claim"] = (host, lock, instead) =>
        recovery.restore.claim(host, lock, instead).catch(() => lock);
    const restore = deadline === undefined ? recovery.restore : { ...recovery.restore, claim };
    const ports = { ...recovery, restore, lease: () => Promise.resolve(undefined) };
    // Only the first plan offers losses: a later one may start without another prompt.
    let offered = asked ? undefined : offerOf([]);
    const offer = (losses: readonly LossFinding[]) => ({ ...(offered ??= offerOf(losses)), operator: asked });
    return {
        clusterName: inventory.clusterName,
        clock: recovery.clock,
        lock: { kind: "hosts", ports, operation: { command: SHUTDOWN.command, ...(deadline && { unblocks: /^/ }) } },
        needsConsent: deadline === undefined,
        plan: (found) => planShutdown(cluster, limit, found, offer),
    };
}

async function planShutdown(
    cluster: WholeCluster,
    limit: TimeLimit,
    found: LockState,
    offer: (losses: readonly LossFinding[]) => OfferedLosses & Consent,
): Promise<Proposal<ShutdownContext>> {
    const { inventory, recovery, machines } = cluster;
    const { disposable } = inventory;
    const warnings: string[] = [];
    const optional: Optional = (what, query) =>
        limit.within("plan", query).catch((error: unknown) => void warnings.push(`${what}: ${errorLine(error)}`));
    const [{ hosts, problems, unreachable }, connected] = await Promise.all([
        readHosts(cluster),
        cluster.connect().catch((error: unknown) => void warnings.push(errorLine(error))),
    ]);
    const api = connected?.(inventory);
    if (api === undefined) warnings.push("the API is down, so all pods stop with their hosts");
    if (api !== undefined && limit.total === undefined) await refuseLiveRun(api);
    const responding = Object.values(hosts).flat();
    const [seen, power = {}] = await Promise.all([
        connected && readCluster(inventory, connected, hosts, optional),
        optional("the fence agents were not checked", () => readPower(cluster)),
    ]);
    const losses = seen?.order?.losses.filter((loss) => !isAccepted(loss, { disposable }));
    const offered = offer(limit.total === undefined ? (losses ?? []) : []);
    const consent = { disposable, confirmedLosses: offered.ids, operator: offered.operator };
    const open = losses?.filter((loss) => !isAccepted(loss, consent));
    if (api !== undefined && limit.total === undefined) refuseLosses(inventory, open);
    if (losses?.length)
        warnings.push(...findingLines(open ?? []), `to keep local state where that is possible, ${RISK}`);
    const wrongPower = responding.filter((host) => power[host] === "off");
    const unknown = unreachable.filter((host) => power[host] !== "off" && power[host] !== "on");
    problems.push(
        ...unreachable.filter((host) => power[host] === "on").map((host) => `${host} is on, but unreachable`),
    );
    if (unknown.length > 0)
        (responding.length > 0 ? warnings : problems).push(
            `unreachable, and not known to be off: ${shortList(unknown)}`,
        );
    warnings.push(...byHandWarning(inventory, responding, power));
    const isResumed = found.replaced.some(isShutdownLock);
    // What an interrupted shutdown has stopped was not broken before.
    const saved = isResumed || seen?.outOfService === undefined ? readSaved(cluster, warnings) : undefined;
    const others = [...found.storedState].filter(([host]) => !saved?.outOfService?.includes(host));
    const isCurrent = others.every(([host, { claim }]) => claim !== undefined && claim.id === saved?.locks?.[host]);
    const outOfService = seen?.outOfService ?? (isCurrent ? saved?.outOfService : undefined);
    const locked = lockableHosts(inventory).filter(
        (host) => found.storedState.has(host) && !outOfService?.includes(host),
    );
    const id = restoreId(recovery.clock.now());
    const keptLock = (host: string) => {
        const claim = found.storedState.get(host)?.claim;
        return claim && isUnfinished(claim) ? claim : undefined;
    };
    const [kept] = locked.flatMap((host) => keptLock(host) ?? []);
    if (kept) warnings.push(`\`${lockedCommand(kept)}\` is not finished, and needs \`quorate resume\` afterwards`);
    const record: ShutdownRecord = {
        outOfService,
        locks: {
            ...(isCurrent && saved?.locks),
            ...Object.fromEntries(locked.map((host) => [host, keptLock(host)?.id ?? id])),
        },
        wrongPower: [...new Set([...wrongPower, ...(saved?.wrongPower ?? [])])],
        baseline: isResumed ? saved?.baseline : (seen?.baseline ?? saved?.baseline),
    };
    const takesSnapshot = api !== undefined && canTakeSnapshot(inventory, warnings);
    const confirmed = new Set(unreachable.filter((host) => power[host] === "off"));
    const state = {
        isCommitted: isResumed,
        isCordoned: false,
        order: seen?.order,
        problems,
        unfinished: [],
        confirmed,
    };
    const settings: ShutdownSettings = { api, limit, record, takesSnapshot, consent, hosts, state };
    return {
        action: actionFor(inventory, settings),
        context: { inventory, settings, ports: { clock: recovery.clock, machines, record: cluster.record, recovery } },
        plan: { steps: [{ sequence: "cluster", hosts: responding, mode: isResumed ? "finish" : undefined }] },
        hostLock: { hosts: locked, command: SHUTDOWN.command, id, isKept: () => state.isCommitted },
        text: [
            planText(inventory, settings, [...warnings, ...problems, ...(seen?.warnings ?? [])]),
            ...offered.lines,
        ].join("\n"),
        disposable: offered.entries,
        result: () => resultOf(inventory, settings),
    };
}

/** A host stops responding before it has unmounted its disks, so only a fence agent shows that it is off. */
function resultOf(
    { clusterName, hosts: all }: ClusterInventory,
    { hosts, record: { outOfService = [] }, state }: ShutdownSettings,
): { text: string; data: PowerResult } {
    const unconfirmed = all.map(({ name }) => name).filter((name) => !state.confirmed.has(name));
    const after = state.snapshot ? `, after the snapshot ${state.snapshot}` : "";
    const doubt = `no fence agent confirms that ${shortList(unconfirmed)} ${unconfirmed.length > 1 ? "are" : "is"} off: check that before you cut the power`;
    const known = unconfirmed.length > 0 ? `is shutting down${after}; ${doubt}` : `is shut down${after}`;
    return {
        text: `${clusterName} ${known}; ${startCommand(outOfService)} starts it`,
        data: { hosts: Object.values(hosts).flat(), outOfService, unconfirmed },
    };
}

function actionFor(
    { clusterName }: ClusterInventory,
    { limit, state, record }: ShutdownSettings,
): Action<ShutdownContext> {
    return {
        ...SHUTDOWN,
        ...(limit.total && { equip: (run) => run }),
        verify: () => Promise.resolve(summary([...state.problems, ...state.unfinished])),
        summary(outcome) {
            const start = startCommand(record.outOfService);
            if (outcome.kind !== "finished")
                return `${outcome.why}; the shutdown is rolled back, and ${clusterName} keeps running`;
            if (state.problems.length > 0)
                return `${outcome.unhealthy}; check that, then run \`${SHUTDOWN.command}\` again; ${start} starts the cluster`;
            return (
                outcome.unhealthy &&
                `every host was told to shut down, but ${outcome.unhealthy}; ${start} starts the cluster`
            );
        },
    };
}

function planText(
    { clusterName }: ClusterInventory,
    { api, hosts, limit, record, takesSnapshot, state: { order } }: ShutdownSettings,
    warnings: readonly string[],
): string {
    const waves = WAVES.map((wave) => order?.waves[wave] ?? [])
        .filter((wave) => wave.length > 0)
        .map(podNames);
    const kept = (order?.kept ?? []).map(({ pod, why }) => `${podNames([pod])} (${why})`);
    const steps = [
        takesSnapshot && "take an etcd snapshot",
        api !== undefined && "cordon all nodes",
        waves.length > 0 &&
            `delete these pods, with their grace periods and regardless of PodDisruptionBudgets: ${waves.join("; then ")}`,
        hosts.servers.length > 0 && "stop the API servers",
        ...[hosts.workers, hosts.servers].map((names) => names.length > 0 && `shut down ${shortList(names)}`),
        ...hosts.own.map((name) => `shut down ${name}, on which quorate runs`),
    ];
    const notes = kept.length > 0 ? [`these pods stop only with their hosts: ${summary(kept)}`] : [];
    const heading = `Would shut down ${clusterName}${limit.total ? ` within ${limit.total}` : ""}:`;
    return `${planLines(heading, steps, [...warnings, ...notes])}\nTo start it again, run ${startCommand(record.outOfService)}.`;
}
