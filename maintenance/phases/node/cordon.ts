import { BlockedError } from "../../base/blockedError";
import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import type { HostScope } from "../hostScope";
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

    async run(scope) {
        const { host, ports, runId, action, settings } = scope;
        try {
            const wait = { what: `${host.name} to be cordoned`, deadline: settings.deadlines.drain };
            await untilTaken(scope, wait, () => ports.nodes.cordon(host.name, runId));
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            const next =
                "check that these credentials can patch nodes and that admission control allows it, then run again";
            throw new BlockedError(`${action.noun} of ${host.name}`, [error.message], next);
        }
    },
    undo: (scope) => uncordon.run(scope),
};
