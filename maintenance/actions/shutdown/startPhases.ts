import { inventoryNodes } from "../../../model/inventory";
import { onAllHosts } from "../../base/onAllHosts";
import type { Phase } from "../../base/phase";
import { parseHolder } from "../../ports/lockHolder";
import { isShutdownLock, START_COMMAND } from "../../ports/wholeCluster";
import type { Action } from "../../engine/action";
import { summary } from "../../phases/awaitNonePending";
import { checkRecord, requireApi, startHosts, startServers } from "./powerOn";
import { missingAfter, unblockNode, uncordonAll } from "./shared";
import type { StartContext, StartScope } from "./startContext";
import { verifyHealth, verifyIngress, verifyNetwork } from "./verification";

const nodesReady: Phase<StartScope> = {
    name: "nodes-ready",
    purpose: "proof",
    title: () => "wait until every node is Ready in its current boot",
    async run(scope) {
        const { inventory, api } = scope.settings.running();
        const bootIds = new Map<string, string>();
        const missing = await missingAfter(scope, scope.settings.readyTimeout, async () => {
            const unread = inventoryNodes(inventory).filter(({ name }) => !bootIds.has(name));
            await onAllHosts(
                unread.map(({ name }) => name),
                async (host) => bootIds.set(host, await scope.ports.machines.bootId(host)),
            );
            const nodes = await api.nodes.list({ withRequests: false });
            const waiting = [...bootIds].filter(([host, bootId]) => {
                const node = nodes.find(({ name }) => name === host);
                return node?.bootId !== bootId || !node.ready || node.notReadyTaints.length > 0;
            });
            if (waiting[0] !== undefined) await unblockNode(scope, api, waiting[0][0]);
            return waiting.map(([host]) => `node ${host} is not Ready`).sort();
        });
        if (missing.length > 0) scope.progress.warn(`continuing, although ${summary(missing)}`);
    },
    undo: ({ settings }) => settings.running().api.restoreWebhooks(),
};

/** Includes a node that is up but not Ready, because it may need a pod that waits for the uncordon. */
const uncordon: Phase<StartScope> = {
    name: "uncordon",
    purpose: "pods",
    title: () => "uncordon the nodes that the shutdown has cordoned, at the same time",
    async run(scope) {
        const { readyTimeout, excluded, record, state, running } = scope.settings;
        state.problems.push(...(await uncordonAll(scope, running().api, readyTimeout, [...state.down, ...excluded])));
        state.isUncordoned = true;
        // The record outlives a start that has problems, and hosts may be fenced from here on.
        if (record?.outOfService !== undefined) scope.ports.record.write({ ...record, outOfService: undefined });
    },
};

/** The lock of a shutdown is also on the hosts that have come up since this run took it over. */
const releaseOldLocks: Phase<StartScope> = {
    name: "release-locks",
    purpose: "check",
    title: () => "release the lock of the shutdown on the hosts that came up last",
    async run(scope) {
        const {
            ports: { recovery },
            settings,
            runId,
        } = scope;
        const failures = await missingAfter(scope, settings.readyTimeout, async () => {
            for (const [host, { claim }] of (await recovery.survey()).storedState)
                if (claim && isShutdownLock(claim) && parseHolder(claim.holder)?.runId !== runId)
                    await recovery.restore.release(host, claim);
            return [];
        });
        settings.state.problems.push(...failures);
    },
};

/** Comes last: until an exempted webhook is back, the scheduler and the controllers need the exemption for their Leases. */
const restoreWebhooks: Phase<StartScope> = {
    name: "restore-webhooks",
    purpose: "change",
    title: () => "remove any exemption from an admission webhook",
    async run(scope) {
        const { readyTimeout, running, state } = scope.settings;
        const failures = await missingAfter(scope, readyTimeout, () =>
            running()
                .api.restoreWebhooks()
                .then(() => []),
        );
        state.problems.push(...failures.map((why) => `a webhook may still exempt Nodes and Leases: ${why}`));
        if (state.problems.length === 0) scope.ports.record.remove();
    },
};

/** `quorate start`. The sequence `servers` runs first, and without a lock, if no API server is ready. */
export const START: Action<StartContext> = {
    name: "start",
    noun: "start",
    command: START_COMMAND,
    resumeCommand: START_COMMAND,
    sequences: {
        servers: { lockstep: true, away: [[checkRecord], [startServers]], change: requireApi, back: [] },
        cluster: {
            lockstep: true,
            away: [
                [startHosts],
                [releaseOldLocks],
                [nodesReady],
                [uncordon],
                [verifyNetwork, verifyIngress],
                [verifyHealth],
            ],
            change: restoreWebhooks,
            back: [],
        },
    },
};
