import type { Phase } from "../../base/phase";
import { DeadlineError } from "../../base/until";
import type { HostScope } from "../../phases/hostScope";
import { cordon } from "../../phases/node/cordon";
import { verifyNetwork } from "../../phases/node/verifyNetwork";

const FAILED = "network-failed";

/** The pod network check. It records a timeout in the journal, for {@link uncordonOnlyWithNetwork}. */
export const verifyNetworkAndRecord: Phase<HostScope> = {
    ...verifyNetwork,
    run: (scope) =>
        verifyNetwork.run(scope).catch(async (error: unknown) => {
            if (error instanceof DeadlineError) await scope.notes.write(FAILED, "true");
            throw error;
        }),
};

/**
 * Makes the rollback of the cordon repeat a failed network check before it uncordons the node, because the new release
 * may not have been the cause. Other phases are returned unchanged.
 */
export function uncordonOnlyWithNetwork(phase: Phase<HostScope>): Phase<HostScope> {
    if (phase.name !== cordon.name) return phase;
    return {
        ...phase,
        async undo(scope) {
            if (scope.notes.read(FAILED) !== undefined) await verifyNetwork.run(scope);
            await phase.undo?.(scope);
        },
    };
}
