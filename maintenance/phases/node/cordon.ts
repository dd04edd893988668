import { BlockedError } from "../../base/blockedError";
import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import type { HostScope } from "../hostScope";
import { recordWorkloads } from "../pods/workloadRecord";
import { untilTaken } from "../untilTaken";
import { uncordon } from "./uncordon";

/**
 * Keeps new pods away from the node, and remembers that it was this run (TRAPS 36). A node that cannot be cordoned is put back,
 * with policy `force` too: its pods would come back to it.
 */
export const cordon: Phase<HostScope> = {
    name: "cordon",
    purpose: "pods",
    title: ({ host }) => `cordon ${host.name}`,

    run: (scope) => cordonNode(scope, { exclude: false }),
    undo: (scope) => uncordon.run(scope),
};

/**
 * The same before a drain. It first records the node's workloads, because operators react to the cordon at once, and it
 * excludes the node from the load balancers of Services.
 */
export const cordonForDrain: Phase<HostScope> = {
    ...cordon,
    async run(scope) {
        await orRollBack(scope, `the workloads of ${scope.host.name}`, "check why their pods are not ready", () =>
            recordWorkloads(scope, scope.settings.baseline),
        );
        await cordonNode(scope, { exclude: true });
    },
};

function cordonNode(scope: HostScope, options: { readonly exclude: boolean }): Promise<void> {
    const { host, ports, runId } = scope;
    const next = "check that these credentials can patch nodes and that admission control allows it, then run again";
    return orRollBack(scope, `${host.name} to be cordoned`, next, () => ports.nodes.cordon(host.name, runId, options));
}

async function orRollBack(scope: HostScope, what: string, next: string, attempt: () => Promise<void>): Promise<void> {
    const { host, action, settings } = scope;
    try {
        await untilTaken(scope, { what, deadline: settings.deadlines.drain }, attempt);
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        throw new BlockedError(`${action.noun} of ${host.name}`, [error.message], next);
    }
}
