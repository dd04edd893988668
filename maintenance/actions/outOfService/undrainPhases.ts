import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import { remediesFor } from "../../ports/distributions/distribution";
import { vipOf } from "../../adapters/loadBalancers/design";
import type { HostSequence, Sequences, Steps } from "../../engine/action";
import { startApiServer } from "../../phases/apiServer/stopApiServer";
import { awaitMember, startMember } from "../../phases/etcd/awaitMember";
import type { HostScope } from "../../phases/hostScope";
import { releaseAddress } from "../../phases/address/moveAddresses";
import { awaitNode, nodeReady } from "../../phases/node/awaitNode";
import { verifyNetwork } from "../../phases/node/verifyNetwork";
import { uncordon } from "../../phases/node/cordon";
import { awaitBalancer, runsBalancer } from "../../phases/traffic/awaitBalancer";
import { restoreApi, restoreIngress, verifyIngress } from "../../phases/traffic/restoreTraffic";
import { withdrawDrained } from "../../phases/traffic/withdrawDrained";
import { retryUntilAccepted } from "../../phases/waits";
import { forgetDrain, restoreNotes } from "../../rolling/drainRecord";
import { liftFence, requireNewBoot } from "./powerOn";

// The phases of `quorate undrain`, which verify a drained or fenced host and return it to service.

/** Waits until the host is reachable, and copies the journal notes of its drain into this run. */
export const awaitHost: Phase<HostScope> = {
    name: "await-host",
    purpose: "check",
    title: ({ host }) =>
        `wait for ${host.name} to respond over SSH; if it is fenced, first remove its taint and turn it on`,
    deadline: ({ settings }) => settings.deadlines.boot,
    async run(scope) {
        const { host, inventory, settings } = scope;
        const power = await liftFence(scope);
        const wait = { what: `${host.name} to be turned on`, deadline: settings.deadlines.boot };
        await retryUntilAccepted(scope, wait, () => restoreNotes(scope)).catch((error: unknown) => {
            if (power === undefined || !(error instanceof DeadlineError)) throw error;
            const found = `${host.name} did not come back within ${wait.deadline} (${power}; ${error.lastObservation})`;
            const replace = `to replace it, ${remediesFor(inventory).removeHost}, then add a new host`;
            throw new Error(`${found}; check its console; ${replace}`, { cause: error });
        });
        if (power !== undefined) await requireNewBoot(scope);
    },
};

/** Other hosts may have been drained or returned while this load balancer was out of service. */
const startBalancer: Phase<HostScope> = {
    name: "start-balancer",
    purpose: "traffic",
    title: ({ host }) => `update the server states of load balancer ${host.name}, and start its keepalived`,
    shouldRun: runsBalancer,
    async run(scope) {
        const { host, ports, inventory } = scope;
        const servers = (await ports.balancers.observe()).flatMap((view) => view.servers);
        const others = servers.filter(({ balancer }) => balancer !== host.name);
        const withdrawn = servers.filter((each) => each.balancer === host.name && each.administrative !== "ready");
        for (const { host: name, purpose } of withdrawn) {
            if (name === host.name || inventory.outOfService?.includes(name)) continue;
            const same = others.filter((each) => each.host === name && each.purpose === purpose);
            if (same.length > 0 && same.every(({ administrative }) => administrative === "ready"))
                await ports.balancers[purpose === "api" ? "setApi" : "setIngress"](name, "ready");
        }
        await withdrawDrained(scope);
        await ports.drains.start(host.name, "keepalived");
    },
};

const rejoinVip: Phase<HostScope> = {
    ...releaseAddress,
    shouldRun: ({ host, inventory }) => vipOf(inventory)?.candidates.includes(host.name) === true,
};

/** Removes the cordon of the earlier `quorate drain` run. A cordon that an operator had set before that drain stays. */
const uncordonDrained: Phase<HostScope> = {
    ...uncordon,
    async run(scope) {
        const { host, ports, progress, settings, runId } = scope;
        await retryUntilAccepted(
            scope,
            { what: `${host.name} to be uncordoned`, deadline: settings.deadlines.ready },
            async () => {
                const node = await ports.nodes.node(host.name);
                await ports.nodes.uncordon(host.name, node?.cordonedByRun ?? runId);
                if (node?.cordoned && node.cordonedByRun === undefined)
                    progress.warn(
                        `it stays cordoned, because quorate did not cordon it; run \`kubectl uncordon ${host.name}\``,
                    );
            },
        );
    },
};

/** Ends the host's drain or fence. */
export const forget: Phase<HostScope> = {
    name: "forget-drain",
    purpose: "change",
    title: ({ host }) => `record ${host.name} as in service`,
    run: forgetDrain,
};

/**
 * Verifies the host before anything is changed, so that a host that is still broken stays drained, and the cluster lock
 * is released.
 */
function sequenceOf(verification: Steps, change: Phase<HostScope>, back: Steps = []): HostSequence {
    return { away: [[awaitHost], ...verification], change, back, rollback: "before-change" };
}

const NODE: Steps = [[nodeReady], [awaitNode, verifyNetwork, verifyIngress]];
const BALANCER: Steps = [[startBalancer], [awaitBalancer], [rejoinVip]];

/** What `quorate undrain` does with a host of each role, whether or not it has rebooted. */
export const UNDRAIN_SEQUENCES: Sequences = {
    worker: sequenceOf([[startMember], ...NODE, ...BALANCER], uncordonDrained, [[restoreIngress], [forget]]),
    "control-plane": sequenceOf([[startMember], [startApiServer], ...NODE, ...BALANCER], uncordonDrained, [
        [restoreIngress, restoreApi],
        [forget],
    ]),
    etcd: sequenceOf([[startMember], [awaitMember], ...BALANCER], forget),
    "load-balancer": sequenceOf(BALANCER, forget),
};
