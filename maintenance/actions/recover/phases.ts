import { type ClusterInventory, hasApiServer } from "../../../model/inventory";
import { RemoteError } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errors";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import { settableBalancers } from "../../ports/balancers";
import { distributionOf } from "../../ports/distributions/distribution";
import { type Action, RESUME } from "../../engine/action";
import { REPLACE_MEMBER } from "../../phases/etcd/replaceMember";
import {
    reportFor,
    restartAsBefore,
    restartMember,
    startApiServers,
    startEtcd,
    stopApiServers,
    stopEtcd,
    swapData,
    type SwapSettings,
} from "../../phases/etcd/swapData";
import type { RecoveryContext, Scope } from "../../phases/hostScope";

// The phases of `quorate recover`. They rebuild etcd as a single-member cluster from one survivor's data.

interface RecoverSettings extends SwapSettings {
    /** The hosts whose members the API servers of external etcd may use. */
    readonly endpoints: readonly string[];
    /** The hosts that are treated as permanently lost. */
    readonly gone: readonly string[];
    /** The command that recovers from another survivor, if there is one. */
    readonly alternative?: string | undefined;
}

export type RecoverContext = RecoveryContext<RecoverSettings>;
type RecoverPhase = Phase<Scope<RecoverContext>>;

/** The first phase, because a lost host may come back at any time, and API servers must not connect to its member. */
const limitEndpoints: RecoverPhase = {
    name: "limit-endpoints",
    purpose: "traffic",
    title: () => "remove the lost members from the endpoints of external etcd's API servers",
    shouldRun: (scope) => editedServers(scope).length > 0,
    run: (scope) =>
        onAllHosts(editedServers(scope), (host) => scope.ports.recovery.setEtcdServers(host, scope.settings.endpoints)),
};

function editedServers({ inventory, settings }: Pick<RecoverContext, "inventory" | "settings">): readonly string[] {
    return distributionOf(inventory).writesManifests ? settings.servers : [];
}

const keepBinary: RecoverPhase = {
    name: "keep-binary",
    purpose: "check",
    title: () => "copy the etcd binary on the survivor",
    shouldRun: ({ settings }) => settings.stopping.length > 0,
    run: ({ settings: { members, id }, ports }) => onAllHosts(members, (host) => ports.recovery.saveBinary(host, id)),
};

/** Those of the lost hosts that a recovery can take out of rotation. */
export function drainable(inventory: ClusterInventory, gone: readonly string[]): string[] {
    const backends = settableBalancers(inventory).flatMap((balancer) => balancer.backends);
    return backends.some(({ purpose }) => purpose === "api")
        ? gone.filter((host) => hasApiServer(inventory, host))
        : [];
}

const drainLost: RecoverPhase = {
    name: "drain-lost",
    purpose: "traffic",
    title: () => "take the lost control planes out of the API's rotation",
    shouldRun: ({ inventory, settings }) =>
        settings.stopping.length > 0 && drainable(inventory, settings.gone).length > 0,
    async run({ inventory, settings, ports, progress }) {
        for (const host of drainable(inventory, settings.gone)) {
            await ports.balancers.setApi(host, "drain", { isLost: true }).catch((error: unknown) => {
                progress.warn(`${errorLine(error)}; make sure that ${host} never comes back with its disk`);
            });
        }
    },
};

/** A member that has restarted without quorum reports no status, so its CORRUPT alarm may show only here. */
const replayLog: RecoverPhase = {
    name: "replay-log",
    purpose: "change",
    title: () => "create the data of a new cluster from the survivor's database and log",
    shouldRun: ({ settings }) => settings.stopping.length > 0,
    async run(scope) {
        const { members, id, alternative } = scope.settings;
        const how = { mustBeIntact: alternative !== undefined };
        try {
            await onAllHosts(members, (host) => scope.ports.recovery.makeData(host, id, reportFor(scope, host), how));
        } catch (error) {
            if (alternative === undefined || !(error instanceof RemoteError) || error.exit === undefined) throw error;
            const next = `if its data is corrupt, run \`${alternative}\` to recover from another survivor`;
            throw new Error(`${errorLine(error)}; ${next}`, { cause: error });
        }
        // Stop the servers again: the step above may outlast the timer that restarts a stopped kubelet.
        await stopApiServers.run(scope);
        await stopEtcd.run(scope);
    },
};

const forgetLost: RecoverPhase = {
    name: "forget-lost",
    purpose: "traffic",
    title: () => "remove the other API servers from the kubernetes Service",
    run: ({ settings: { members, servers }, ports }) =>
        onAllHosts(members, (host) => ports.recovery.removeOtherApiServers(host, [host, ...servers])),
};

const startMembers: RecoverPhase = {
    name: "start-members",
    purpose: "control-plane",
    title: () => "start the members that an interrupted command has stopped",
    run: ({ batch, ports }) => onAllHosts(batch, (host) => ports.recovery.startStopped(host)),
};

const rollBack: RecoverPhase = {
    name: "roll-back",
    purpose: "control-plane",
    title: () => "discard what the interrupted recovery has prepared, and restart the old cluster",
    async run(scope) {
        const { batch, inventory, settings, ports, progress } = scope;
        await onAllHosts(batch, async (host) => {
            await ports.restore.rollBackData(host, settings.id);
            if (!(await restartMember(scope, host)) || !hasApiServer(inventory, host)) return;
            await ports.balancers.setApi(host, "ready").catch((error: unknown) => {
                progress.warn(`${host} may stay out of rotation (${errorLine(error)}); see \`quorate status\``);
            });
        });
        await limitEndpoints.run(scope);
        await onAllHosts(settings.servers, (host) => restartAsBefore(scope, host));
    },
};

/**
 * `quorate recover`: creates a new cluster from the best surviving member, which the other survivors then join. It has
 * no rollback.
 */
export const RECOVER: Action<RecoverContext> = {
    name: "recover",
    noun: "recovery",
    command: "quorate recover",
    resumeCommand: RESUME,
    sequences: {
        survivor: {
            lockstep: true,
            away: [],
            change: limitEndpoints,
            back: [
                keepBinary,
                stopApiServers,
                stopEtcd,
                drainLost,
                replayLog,
                swapData,
                startEtcd,
                startApiServers,
                forgetLost,
            ].map((phase): RecoverPhase[] => [phase]),
        },
        "other survivor": REPLACE_MEMBER,
        "after an interruption": { lockstep: true, away: [], change: startMembers, back: [] },
        "quorum is back": { lockstep: true, away: [], change: rollBack, back: [] },
    },
};
