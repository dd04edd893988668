import pLimit from "p-limit";
import { inventoryNodes } from "../../../model/inventory";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import type { Action } from "../../engine/action";
import { summary } from "../../phases/waits";
import { settableBalancers } from "../../ports/balancers";
import type { CheckResult } from "../../ports/hosts";
import { parseHolder } from "../../ports/runStore";
import type { PodFault } from "../../ports/pods";
import { baselineOf, type RunBaseline } from "../../ports/runBaseline";
import { isShutdownLock, START_COMMAND } from "../../ports/wholeCluster";
import { currentHealthProblems } from "../../rolling/settle";
import { checkRecord, requireApi, shutDownFenced, startHosts, startServers } from "./powerOn";
import { keepPods, lackingAfter, missingAfter, PARALLEL, unblockNode, uncordonAll } from "./shared";
import type { StartContext, StartScope, StartSettings } from "./startContext";

/** Follows the uncordon, because a DNS pod may be Pending until then. */
const verifyNetwork = verification(
    "network-proof",
    "verify the pod network and DNS from every node",
    (scope, { inventory, api }) =>
        failedChecks(scope, "pod network", inventoryNodes(inventory), (host) =>
            api.hosts.podNetworkCheck(host, undefined, true),
        ),
);

/** Only behind load balancers that quorate knows. */
const verifyIngress = verification(
    "ingress-proof",
    "verify ingress through every host that serves it",
    (scope, { inventory, api }) => {
        const hosts = inventory.hosts.filter(({ ingress }) => ingress && settableBalancers(inventory).length > 0);
        return failedChecks(scope, "ingress", hosts, (host) =>
            api.hosts.ingressCheck(host, scope.settings.record?.baseline?.downServers),
        );
    },
);

/** What was broken before the shutdown is not required. */
const verifyHealth = verification(
    "health",
    "wait until the cluster and its workloads are healthy",
    (scope, { inventory, api }) => {
        const baseline = scope.settings.record?.baseline ?? baselineOf([]);
        const nodes = inventoryNodes(inventory).map(({ name }) => name);
        return missingAfter(scope, scope.settings.readyTimeout, async () => {
            const faults = (await api.workloadFaults(nodes)).filter((fault) => isNew(fault, baseline));
            // A shutdown leaves such pods only where an API server could not be stopped.
            for (const node of new Set(faults.flatMap(({ node, ready }) => (ready === undefined ? node : []))))
                await api.nodes.removeEnded(node);
            return [
                ...(await currentHealthProblems(inventory, api, baseline)),
                ...new Set(faults.map(({ text }) => text)),
            ];
        });
    },
);

/** After a power loss, no shutdown has done this. */
const keepBootingPods: Phase<StartScope> = {
    name: "keep-pods",
    purpose: "pods",
    title: () => "let the pods wait for the nodes that are still to boot",
    shouldRun: ({ settings }) => settings.silent.length > 0,
    run: (scope) => keepPods(scope, scope.settings.running().api, scope.settings.silent),
};

/** Follows the uncordon, because an admission webhook that has to be scheduled first may check the change. */
const limitWaiting: Phase<StartScope> = {
    name: "limit-waiting",
    purpose: "pods",
    title: () => "let Kubernetes replace the pods of a node that fails again",
    async run(scope) {
        const { readyTimeout, excluded, state, running } = scope.settings;
        const failures = await missingAfter(scope, readyTimeout, async () => {
            const unready = (await running().api.nodes.list({ withRequests: false })).filter(({ ready }) => !ready);
            return running().api.stopWaitingForNodes([...state.down, ...excluded, ...unready.map(({ name }) => name)]);
        });
        state.problems.push(...failures.map((why) => `a pod would not be replaced if its node failed: ${why}`));
        state.isUndone = true;
    },
};

const nodesReady: Phase<StartScope> = {
    name: "nodes-ready",
    purpose: "proof",
    title: () => "wait until every node is Ready in its current boot",
    async run(scope) {
        const { inventory, api } = scope.settings.running();
        const names = inventoryNodes(inventory).map(({ name }) => name);
        const bootIds = new Map<string, string>();
        const missing = await missingAfter(scope, scope.settings.readyTimeout, async () => {
            const unread = names.filter((name) => !bootIds.has(name));
            await onAllHosts(unread, async (host) => bootIds.set(host, await scope.ports.machines.bootId(host)));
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
        const { ports, settings, runId } = scope;
        const failures = await missingAfter(scope, settings.readyTimeout, async () => {
            for (const [host, { claim }] of (await ports.recovery.survey()).storedState)
                if (claim && isShutdownLock(claim) && parseHolder(claim.holder)?.runId !== runId)
                    await ports.recovery.restore.release(host, claim);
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
                [keepBootingPods],
                [startHosts],
                [shutDownFenced],
                [releaseOldLocks],
                [nodesReady],
                [uncordon],
                [limitWaiting],
                [verifyNetwork, verifyIngress],
                [verifyHealth],
            ],
            change: restoreWebhooks,
            back: [],
        },
    },
};

function verification(
    name: string,
    title: string,
    failures: (scope: StartScope, running: ReturnType<StartSettings["running"]>) => Promise<readonly string[]>,
): Phase<StartScope> {
    return {
        name,
        purpose: "proof",
        title: () => title,
        run: async (scope) =>
            void scope.settings.state.problems.push(...(await failures(scope, scope.settings.running()))),
    };
}

async function failedChecks(
    scope: StartScope,
    what: string,
    hosts: readonly { readonly name: string }[],
    check: (host: string) => Promise<CheckResult>,
): Promise<string[]> {
    const limit = pLimit(PARALLEL);
    const inconclusive = new Set<string>();
    const failed = await lackingAfter(
        scope,
        scope.settings.readyTimeout,
        hosts.map(({ name }) => name),
        async (host) => {
            const { passed, seen, whyInconclusive } = await limit(() => check(host));
            if (passed && whyInconclusive !== undefined) inconclusive.add(whyInconclusive);
            return passed ? undefined : seen;
        },
    );
    if (inconclusive.size > 0)
        scope.progress.warn(`the check of the ${what} is inconclusive: ${summary([...inconclusive])}`);
    return [...failed].map(([host, why]) => `the ${what} of ${host} fails: ${why}`);
}

function isNew({ node, key, ready }: PodFault, baseline: RunBaseline): boolean {
    return ready === undefined ? !baseline.unready[node]?.includes(key) : ready < (baseline.ready[key] ?? Infinity);
}
