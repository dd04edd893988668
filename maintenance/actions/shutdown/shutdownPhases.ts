import { unlessLockLost } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { SHUTDOWN_COMMAND } from "../../ports/wholeCluster";
import type { Action } from "../../engine/action";
import { summary } from "../../phases/waits";
import { withdrawLosses } from "../../phases/pods/losses";
import { deletePods } from "./deletePods";
import { powerOffServers, powerOffWorkers } from "./powerOff";
import { cordonAll, keepPods, missingAfter, startCommand, uncordonAll } from "./shared";
import { preparation, RETRY, type ShutdownContext, type ShutdownScope } from "./shutdownContext";

const saveRecord: Phase<ShutdownScope> = {
    name: "save-record",
    purpose: "check",
    title: () => "save what `quorate start` needs on this machine",
    async run({ ports, settings, progress }) {
        try {
            ports.record.write(settings.record);
        } catch (error) {
            progress.warn(
                `${unlessLockLost(error)}; start the cluster with ${startCommand(settings.record.outOfService)}`,
            );
        }
    },
    undo: async ({ ports }) => ports.record.remove(),
};

const snapshot = preparation(
    "snapshot",
    {
        name: "snapshot",
        purpose: "control-plane",
        title: () => "take an etcd snapshot",
        shouldRun: ({ settings }) => settings.takesSnapshot,
    },
    async ({ ports, settings, progress }) => {
        settings.state.snapshot = await ports.recovery.snapshots.create(
            undefined,
            () => undefined,
            "before shutdown",
            progress.warn,
        );
        return [];
    },
);

const cordon = preparation(
    "primaries",
    {
        name: "cordon",
        purpose: "pods",
        title: () => "cordon all nodes",
        async undo(scope) {
            const { api } = scope.settings;
            if (api === undefined) return;
            await withdrawLosses(scope.notes, api);
            const failures = [
                ...(await uncordonAll(scope, api, RETRY)),
                ...(await missingAfter(scope, RETRY, () => api.stopWaitingForNodes([]))),
                ...(await missingAfter(scope, RETRY, () => api.restoreWebhooks().then(() => []))),
            ];
            if (failures.length > 0) throw new Error(`${summary(failures)}; run ${startCommand()}`);
        },
    },
    async (scope, api) => {
        const failures = await cordonAll(scope, api, scope.settings.limit.cap("primaries", RETRY));
        scope.settings.state.isCordoned = failures.length === 0;
        return failures;
    },
);

/** The hosts may be turned on by hand, long before `quorate start` runs. The rollback of the cordon undoes it. */
const keepOtherPods = preparation(
    "storage",
    { name: "keep-pods", purpose: "pods", title: () => "let the other pods wait for their nodes" },
    (scope, api) => keepPods(scope, api, scope.batch).then(() => []),
);

/**
 * Precedes the workers, so that the API never learns that their pods have stopped. At the next boot, kubelet starts the
 * same pods again, and DNS, the pod network and admission webhooks need neither the scheduler nor each other.
 */
const stopApiServers: Phase<ShutdownScope> = {
    name: "stop-api-servers",
    purpose: "control-plane",
    title: () => "stop all API servers, while etcd has quorum",
    async run({ inventory, ports, settings: { hosts, limit, state }, progress }) {
        state.isCommitted = true;
        const responding = [...hosts.servers, ...hosts.own];
        const servers = inventory.hosts.filter(
            ({ name, role }) => role === "control-plane" && responding.includes(name),
        );
        const stop = (name: string) => limit.within("api", () => ports.machines.stopApiServer(name, () => undefined));
        await Promise.all(
            servers.map(({ name }) =>
                stop(name).catch((error: unknown) =>
                    progress.warn(
                        `continuing, although the API server of ${name} may still run: ${unlessLockLost(error)}`,
                    ),
                ),
            ),
        );
    },
};

/** `quorate shutdown`. A signal rolls it back until the API servers stop. */
export const SHUTDOWN: Action<ShutdownContext> = {
    name: "shutdown",
    noun: "shutdown",
    command: SHUTDOWN_COMMAND,
    resumeCommand: SHUTDOWN_COMMAND,
    sequences: {
        cluster: {
            lockstep: true,
            away: [[saveRecord], [snapshot], [cordon], [deletePods, keepOtherPods]],
            change: stopApiServers,
            back: [[powerOffWorkers], [powerOffServers]],
        },
    },
};
