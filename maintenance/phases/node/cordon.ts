import { BlockedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";
import { refuseLosses, withdrawLosses } from "../pods/losses";
import { refuseAtTimeout, retryUntilAccepted } from "../waits";
import { serviceAddresses, withdrawOrDefer } from "../traffic/entryPoint";
import { recordWorkloads } from "../workloadRecord";
import { requireVerifiableNetwork } from "./verifyNetwork";

const NEXT = "check that these credentials can patch nodes and that admission control allows it, then run again";

/**
 * Cordons the node, and records this run as the cordon's owner (TRAPS 36). If the cordon fails, the host is rolled
 * back, even with the policy `force`: evicted pods would return to it.
 */
export const cordon: Phase<HostScope> = {
    name: "cordon",
    purpose: "pods",
    title: ({ host }) => `cordon ${host.name}`,

    run: cordonNode,
    undo: (scope) => uncordon.run(scope),
};

/**
 * The cordon before a drain. It first records the node's workloads, because operators react to the cordon immediately.
 * It also excludes the node from the load balancers of Services, unless no other node could serve one of them yet.
 */
export const cordonForDrain: Phase<HostScope> = {
    ...cordon,
    undo: (scope) => uncordon.run(scope).then(() => withdrawLosses(scope.notes, scope.ports)),
    async run(scope) {
        const block = (next: string) => refuseAtTimeout(scope, next, BlockedError);
        // Skip this in a resumed run, which has already checked the network, and may have stopped kubelet since.
        if (scope.settings.strict && !scope.hasFinished(cordon.name))
            await requireVerifiableNetwork(scope).catch(block("fix that, or run without --strict"));
        await orRollBack(scope, `the workloads of ${scope.host.name}`, "check why their pods are not ready", () =>
            recordWorkloads(scope, scope.settings.baseline),
        );
        await cordonNode(scope);
        // The scheduler adds no pod from here on.
        await refuseLosses(scope).catch(block("check the API, then run again"));
        await withdrawOrDefer(scope, serviceAddresses).catch(block(NEXT));
    },
};

function cordonNode(scope: HostScope): Promise<void> {
    const { host, ports, runId } = scope;
    return orRollBack(scope, `${host.name} to be cordoned`, NEXT, () => ports.nodes.cordon(host.name, runId));
}

function orRollBack(scope: HostScope, what: string, next: string, attempt: () => Promise<void>): Promise<void> {
    const deadline = scope.settings.deadlines.drain;
    return retryUntilAccepted(scope, { what, deadline }, attempt).catch(refuseAtTimeout(scope, next, BlockedError));
}

/** Uncordons the node, if this run has cordoned it (TRAPS 36). */
export const uncordon: Phase<HostScope> = {
    name: "uncordon",
    purpose: "pods",
    title: ({ host }) => `uncordon ${host.name}`,

    run(scope) {
        const { host, ports, runId, settings } = scope;
        const wait = { what: `${host.name} to be uncordoned`, deadline: settings.deadlines.ready };
        return retryUntilAccepted(scope, wait, () => ports.nodes.uncordon(host.name, runId));
    },
};
