import { hasMember, inventoryNodes } from "../../../model/inventory";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine, RefusedError, unlessLockLost } from "../../base/errors";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import { shortList } from "../../base/shortList";
import { revisionBefore, servingHosts } from "../../ports/recoveryPorts";
import type { RestoreSource } from "../../ports/restore";
import { type Action, RESUME } from "../../engine/action";
import {
    reportFor,
    startApiServers,
    startEtcd,
    stopApiServers,
    stopEtcd,
    swapData,
    type SwapSettings,
} from "../../phases/etcd/swapData";
import type { RecoveryContext, Scope } from "../../phases/hostScope";
import { carriedOverLines } from "../../report/restoreText";
import { type AbsentHosts, removeAbsentMembers, returnAdvice } from "./absentHosts";

// The phases of `quorate restore`. Each finishes on all hosts before the next starts: stage the snapshot's data, stop
// the API servers and etcd, swap the data directories, start etcd, edit what must not go back in time, start the API
// servers, and verify.

export interface RestoreSettings extends SwapSettings, AbsentHosts {
    /** The snapshot to restore. Missing if every member has already staged its data. */
    readonly source?: Omit<RestoreSource, "id" | "token"> | undefined;
    /** For a snapshot with other encryption keys: a control plane that has saved this cluster's own objects. */
    readonly adoptOn?: string | undefined;
    /** UIDs of the snapshot's namespaces, as far as they are known. */
    readonly uids: Readonly<Record<string, string>>;
    readonly isResumed: boolean;
    /** Results that the phases fill in. */
    readonly seen: {
        serving: readonly string[];
        stoppedAt: number;
        downtime: number;
        problems: string[];
        advice: readonly string[];
    };
}

type RestoreScope = Scope<RecoveryContext<RestoreSettings>>;

/** The hosts of the API servers. */
export function controlPlanes({ members, servers }: Pick<SwapSettings, "members" | "servers">): readonly string[] {
    return servers.length > 0 ? servers : members;
}

const stageData: Phase<RestoreScope> = {
    name: "stage-data",
    purpose: "check",
    title: () => "restore the snapshot into a new data directory on each member, while etcd keeps running",
    async run(scope) {
        const { id, members, servers, source, absent } = scope.settings;
        const { restore } = scope.ports;
        if (source === undefined) return deleteDatabases(scope);
        try {
            const staged = { ...source, id, token: `restored-${id}`, absent };
            // These steps come first, so that a member with staged data implies that they are done.
            if (source.fromOther) {
                await onAllHosts(controlPlanes(scope.settings), (host) =>
                    restore.saveOwnObjects(host, id, source.hasRetiredKeys),
                );
                await onAllHosts(servers, (host) => restore.stageKeys(host, staged, reportFor(scope, host)));
            }
            await onAllHosts(members, (host) => restore.makeData(host, staged, reportFor(scope, host)));
        } catch (error) {
            const removed = absent.filter((host) => hasMember(scope.inventory, host)).join(", ");
            const touched = removed ? `only the member of ${removed} was removed` : "no member was touched";
            throw new RefusedError(`restore of ${source.snapshot.name}`, [unlessLockLost(error)], touched);
        } finally {
            await deleteDatabases(scope);
        }
    },
    undo: ({ settings, ports, progress }) =>
        onAllHosts(settings.members, (host) => ports.restore.rollBackData(host, settings.id)).catch((error: unknown) =>
            progress.warn(`staged data is left behind: ${errorLine(error)}`),
        ),
};

/** With external etcd, control planes decrypt the snapshot for the members. */
function deleteDatabases({ settings, ports, progress }: RestoreScope): Promise<void> {
    return onAllHosts(settings.servers, (host) => ports.restore.deleteDatabase(host)).catch((error: unknown) =>
        progress.warn(`the decrypted database stays until the lock is released: ${errorLine(error)}`),
    );
}

const saveNodes: Phase<RestoreScope> = {
    name: "save-nodes",
    purpose: "check",
    title: () => "save the state of the nodes, users and Jobs, and quorate's records, if an API server responds",
    async run({ inventory, settings: { id, seen, absent, members, stopping }, ports, progress }) {
        seen.serving = (await servingHosts(inventory, ports)).filter((host) => !absent.includes(host));
        // Once most members have the new data, the API serves the snapshot's state.
        const current = stopping.length === members.length ? seen.serving : [];
        await onAllHosts(current, (host) => ports.restore.keepNodes(host, id)).catch((error: unknown) =>
            progress.warn(`labels, taints, users and records may be as in the snapshot: ${errorLine(error)}`),
        );
        seen.stoppedAt = ports.clock.monotonic();
    },
};

/**
 * External etcd only; with stacked etcd, the data swap installs the keys. It precedes `stop-etcd`, so that a rollback
 * removes the keys only after the data that needs them.
 */
const installKeys: Phase<RestoreScope> = {
    name: "install-keys",
    purpose: "control-plane",
    title: () => "for a snapshot with another encryption key: give it to the API servers of external etcd",
    shouldRun: ({ settings }) =>
        settings.adoptOn !== undefined && settings.servers.length > 0 && settings.stopping.length > 0,
    run: ({ settings: { id, servers }, ports }) => onAllHosts(servers, (host) => ports.restore.installKeys(host, id)),
    undo: ({ settings, ports }) => onAllHosts(settings.servers, (host) => ports.restore.removeKeys(host)),
};

/** Otherwise an API server starts with its etcd member, or when its kubelet returns. The rollbacks of the stops release it. */
const holdApiServers: Phase<RestoreScope> = {
    name: "hold-api-servers",
    purpose: "control-plane",
    title: () => "keep the API servers from starting with etcd",
    shouldRun: ({ settings }) => settings.stopping.length > 0,
    run: ({ settings: { servers, stopping }, ports }) =>
        onAllHosts(controlPlanes({ servers, members: stopping }), (host) => ports.restore.holdServer(host)),
};

/**
 * Writes this cluster's nodes and add-ons into the restored data before any API server starts. Kubelets and controllers
 * must never see the data without them.
 */
const adoptObjects: Phase<RestoreScope> = {
    name: "adopt-objects",
    purpose: "change",
    title: () =>
        "for a snapshot with another encryption key: start etcd alone; with --from-cluster, add this cluster's nodes and add-ons",
    shouldRun: ({ settings }) => settings.adoptOn !== undefined,
    async run(scope) {
        const { adoptOn = "", id } = scope.settings;
        await startEtcd.run(scope);
        await scope.ports.restore.writeOwnObjects(adoptOn, id, revisionBefore(id));
    },
};

/** Precedes the start of the API servers, so that no kubelet, controller or client ever sees the data without it. */
const carryOver: Phase<RestoreScope> = {
    name: "carry-over",
    purpose: "change",
    title: () => "revoke users again, and suspend the Jobs that would run a second time",
    async run({ settings, ports, progress }) {
        const { id, seen } = settings;
        const hosts = [...new Set([...seen.serving, ...controlPlanes(settings)])];
        const carried = await ports.restore.carryOver(hosts, id, revisionBefore(id));
        for (const line of carriedOverLines(carried)) progress.warn(line);
    },
};

/** Returns when the API is back. */
const startServers: Phase<RestoreScope> = {
    ...startApiServers,
    async run(scope) {
        await startApiServers.run(scope);
        const { seen } = scope.settings;
        seen.downtime = scope.ports.clock.monotonic() - seen.stoppedAt;
    },
};

/** A failed verification is reported; it does not keep the cluster locked. */
const reconcile: Phase<RestoreScope> = {
    name: "reconcile",
    purpose: "proof",
    title: () => "bring the nodes up to date, and verify the restored cluster",
    async run(scope) {
        const { isResumed, adoptOn, seen } = scope.settings;
        try {
            seen.problems.push(...(await reconcileAndVerify(scope)));
        } catch (error) {
            // The snapshot itself may make the API reject this, for example with a broken webhook. Fail the first time,
            // so that a resume can try again with the saved node state. The second time, only report it: a lock that
            // stayed would block every other restore. With another cluster's snapshot it always fails, because that
            // cluster's keys must still be removed.
            const isRefusal = error instanceof RemoteError && error.exit !== undefined;
            if (!isRefusal || !isResumed || adoptOn !== undefined) throw error;
            seen.problems.push(`labels, taints and add-ons may be as in the snapshot: ${errorLine(error)}`);
        }
        seen.advice = await returnAdvice(scope.inventory, scope.ports, scope.settings.absent);
    },
};

async function reconcileAndVerify(scope: RestoreScope): Promise<string[]> {
    const { inventory, settings, ports, progress } = scope;
    const { id, seen, servers, members, absent } = settings;
    const [host = ""] = [...seen.serving, ...servers, ...members];
    const { nodes, uids, watch, undecryptable } = await ports.restore.settle(host, id, revisionBefore(id), absent);
    const unknown = inventoryNodes(inventory).flatMap(({ name }) => (nodes.includes(name) ? [] : [name]));
    if (unknown.length > 0) progress.report(`${unknown.join(", ")} joined after the snapshot, and must register again`);
    await ports.restore.restoreNodes(host, id, unknown, (line) => progress.warn(line));
    await waitOrWarn(scope, "leader", ports.restore.waitForLeaders(host), (names) => `for ${names}; check their logs`);
    const others = Object.entries(settings.uids).flatMap(([name, uid]) => ((uids[name] ?? uid) === uid ? [] : [name]));
    return [
        ...(undecryptable === undefined
            ? []
            : [`Secrets cannot be decrypted (${undecryptable}); make their key available again`]),
        ...(others.length > 0 ? [`namespaces ${others.join(", ")} are not those of the snapshot`] : []),
        ...(/"code":410\b/.test(watch)
            ? []
            : [`a watch from before the restore did not get 410 Gone, but: ${watch}; restart controllers`]),
    ];
}

/** Removes the other cluster's encryption keys, so that the API servers match the stack again. etcd keeps running. */
const dropOtherKeys: Phase<RestoreScope> = {
    name: "drop-keys",
    purpose: "control-plane",
    title: () =>
        "for a snapshot with another encryption key: rewrite Secrets, and restart each API server without that key",
    shouldRun: ({ settings }) => settings.adoptOn !== undefined,
    async run(scope) {
        const { restore } = scope.ports;
        const { id, adoptOn = "" } = scope.settings;
        await restore.renewSecrets(adoptOn, revisionBefore(id), id);
        for (const host of controlPlanes(scope.settings)) {
            await restore.stopServer(host, reportFor(scope, host));
            await restore.removeKeys(host);
            await restore.start(host, reportFor(scope, host));
        }
        const details = (names: string) => `in the Secrets ${names}; check kube-controller-manager's logs`;
        await waitOrWarn(scope, "new token", restore.waitForTokens(adoptOn), details);
    },
};

/**
 * Only warns: the data is restored, and a second attempt would restart every API server again.
 * @param wait resolves to the objects that still lack `what`
 */
async function waitOrWarn(
    { progress }: RestoreScope,
    what: string,
    wait: Promise<readonly string[]>,
    details: (names: string) => string,
): Promise<void> {
    try {
        const names = await wait;
        if (names.length > 0) progress.warn(`no ${what} yet ${details(shortList(names))}`);
    } catch (error) {
        if (!(error instanceof RemoteError)) throw error;
        progress.warn(`the wait for each ${what} failed: ${errorLine(error)}`);
    }
}

/** `quorate restore`. Until etcd starts on the new data, a failure rolls everything back. */
export const RESTORE: Action<RecoveryContext<RestoreSettings>> = {
    name: "restore",
    noun: "restore",
    command: "quorate restore",
    resumeCommand: RESUME,
    sequences: {
        restore: {
            lockstep: true,
            away: [
                [removeAbsentMembers],
                [stageData],
                [saveNodes],
                [stopApiServers],
                [installKeys],
                [stopEtcd],
                [holdApiServers],
                [swapData],
                [adoptObjects],
            ],
            change: startEtcd,
            back: [[carryOver], [startServers], [reconcile], [dropOtherKeys]],
            rollback: "before-change",
        },
    },
};
