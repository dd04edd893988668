import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errors";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import type { Report } from "../../ports/report";
import type { StoredRestoreState } from "../../ports/restore";
import { remediesFor } from "../../ports/distributions/distribution";
import type { RecoveryContext, Scope } from "../hostScope";

/**
 * The phases that replace etcd's data, for restores and recoveries. No member swaps before all have stopped, and none
 * starts before all have swapped: a member with the old data could serve the old cluster next to the new one. Every
 * phase is idempotent.
 */
export interface SwapSettings {
    /** Names the data that is staged and set aside. */
    readonly id: string;
    /** The hosts of the new etcd cluster. */
    readonly members: readonly string[];
    /** Control planes without a member: their API servers stop before etcd, and start after it. */
    readonly servers: readonly string[];
    /** Hosts whose members are stopped; empty when all `members` already have the new data. */
    readonly stopping: readonly string[];
}

type SwapScope = Scope<RecoveryContext<SwapSettings>>;

/** Whether a member has the data that was staged for it, so that the cluster may have served with it. */
export function hasNewData({ made, kept }: Pick<StoredRestoreState, "made" | "kept">, id: string): boolean {
    return kept.includes(id) && !made.includes(id);
}

/** Stops the API servers of external etcd. A signal no longer stops the run from here on. */
export const stopApiServers: Phase<SwapScope> = {
    name: "stop-api-servers",
    purpose: "control-plane",
    title: () => "stop the API servers of external etcd",
    shouldRun: ({ settings }) => settings.servers.length > 0 && settings.stopping.length > 0,
    isFinal: true,
    run: (scope) => stop(scope, scope.settings.servers),
    undo: (scope) => onAllHosts(scope.settings.servers, (host) => restartAsBefore(scope, host)),
};

/** Stops the members, each with the API server on its host. */
export const stopEtcd: Phase<SwapScope> = {
    name: "stop-etcd",
    purpose: "control-plane",
    title: () => "stop etcd, and the API servers on its hosts",
    shouldRun: ({ settings }) => settings.stopping.length > 0,
    run: (scope) => stop(scope, scope.settings.stopping),
    async undo(scope) {
        const { members, id } = scope.settings;
        await onAllHosts(members, (host) => scope.ports.restore.rollBackData(host, id));
        await onAllHosts(members, (host) => restartMember(scope, host));
    },
};

/**
 * Swaps in the staged data. Its rollback only stops members that may run on the new data; the rollback of {@link
 * stopEtcd} then swaps the data back.
 */
export const swapData: Phase<SwapScope> = {
    name: "swap-data",
    purpose: "change",
    title: () => "swap the data directories, and keep the previous ones",
    shouldRun: ({ settings }) => settings.stopping.length > 0,
    run: ({ settings: { id, members, stopping }, ports }) =>
        onAllHosts(
            members.filter((host) => stopping.includes(host)),
            (host) => ports.restore.exchangeData(host, id),
        ),
    async undo(scope) {
        const { id, members, servers } = scope.settings;
        const storedState = await Promise.all(members.map((host) => scope.ports.restore.storedState(host)));
        if (!storedState.some(({ kept }) => kept.includes(id))) return;
        await stop(scope, servers);
        await stop(scope, members);
    },
};

/** Starts the members on the new data. */
export const startEtcd: Phase<SwapScope> = {
    name: "start-etcd",
    purpose: "change",
    title: () => "start etcd, and clear the alarms that came with its data",
    run: ({ settings, ports, progress }) => ports.restore.startEtcd(settings.members, (line) => progress.warn(line)),
};

/** Returns when every API server is ready. */
export const startApiServers: Phase<SwapScope> = {
    name: "start-api-servers",
    purpose: "control-plane",
    title: () => "start the API servers",
    async run(scope) {
        for (const hosts of [scope.settings.members, scope.settings.servers])
            await onAllHosts(hosts, (host) => scope.ports.restore.start(host, reportFor(scope, host)));
    },
};

/** All API servers stop, so there is no other one to which a graceful shutdown could move their clients. */
function stop(scope: SwapScope, hosts: readonly string[]): Promise<void> {
    return onAllHosts(hosts, (host) => scope.ports.restore.stop(host, reportFor(scope, host), { isImmediate: true }));
}

/** Starts a host's servers in a rollback. They may have been broken before, so it is no failure if they do not become ready. */
export async function restartAsBefore(scope: Scope<RecoveryContext<unknown>>, host: string): Promise<void> {
    await scope.ports.restore.start(host, reportFor(scope, host)).catch((error: unknown) => {
        if (!(error instanceof RemoteError) || error.exit === undefined) throw error;
        scope.progress.warn(errorLine(error));
    });
}

/**
 * Like {@link restartAsBefore}, for a member's host. Returns false, with a warning, if the member has no data: it must
 * never start empty under its old ID.
 */
export async function restartMember(scope: Scope<RecoveryContext<unknown>>, host: string): Promise<boolean> {
    const hasData = (await scope.ports.recovery.remains(host)).data !== undefined;
    if (hasData) await restartAsBefore(scope, host);
    else
        scope.progress.warn(
            `${host} has no etcd data and is not started; ${remediesFor(scope.inventory).replaceMember(host)}`,
        );
    return hasData;
}

/** Progress of one host in a lockstep phase. Each activity is reported once, not each percentage. */
export function reportFor({ progress }: Pick<SwapScope, "progress">, host: string): Report {
    let last = "";
    return (line) => {
        const [activity = ""] = line.split(": ", 1);
        if (activity !== last) progress.report(`${host}: ${line}`);
        last = activity;
    };
}
