import type { Phase } from "../../base/phase";
import { RollbackError } from "../../base/errors";
import { DeadlineError } from "../../base/until";
import type { HostSequence, Steps } from "../../engine/action";
import { handOverAddress, moveVip } from "../../phases/address/handOverAddress";
import { withdrawAgain } from "../../phases/host/rebootHost";
import type { HostScope } from "../../phases/hostScope";
import { retryUntilAccepted } from "../../phases/retryUntilAccepted";
import { recordDrain } from "../../rolling/drainRecord";

/** Whether an earlier run has drained the host. A rollback may have no API to query. */
const WAS_DRAINED = "was-drained";
/** The journal note that the drain is complete. From then on, the operator or a hook may have powered the host off. */
const HELD_NOTE = "held";

const readRecord: Phase<HostScope> = {
    name: "read-drain",
    purpose: "check",
    title: ({ host }) => `check whether ${host.name} is already drained`,
    async run(scope) {
        const { host, ports, notes, settings } = scope;
        let wasDrained = false;
        await retryUntilAccepted(
            scope,
            { what: "the record of drained hosts", deadline: settings.deadlines.ready },
            async () => {
                wasDrained = Object.hasOwn(await ports.drains.read(), host.name);
            },
        );
        await notes.write(WAS_DRAINED, String(wasDrained));
    },
};

/**
 * Records the host as drained, and then cancels the timers that would restart its services. In this order, a host
 * without those timers always shows in `quorate status`.
 */
const hold: Phase<HostScope> = {
    name: "hold",
    purpose: "change",
    title: ({ host }) => `record ${host.name} as drained, and cancel its safety timers`,
    pending: ({ notes }) => Promise.resolve(notes.read(HELD_NOTE) === undefined),
    async run(scope) {
        const { host, ports, notes } = scope;
        if (notes.read(HELD_NOTE) !== undefined) return;
        await recordDrain(scope).catch(async (error: unknown) => {
            // Roll back if admission control rejects the ConfigMap: `quorate resume` and `quorate abort` would fail on
            // it too.
            const isRejected = error instanceof DeadlineError && !Object.hasOwn(await ports.drains.read(), host.name);
            throw isRejected ? new RollbackError(error.message) : error;
        });
        await scope.confirmOut();
        // After a long drain, a safety timer may have started keepalived, which may have taken the VIP back.
        if ([handOverAddress, moveVip].some((phase) => phase.shouldRun?.(scope))) {
            if ((await ports.virtualAddress.owners()).includes(host.name)) await handOverAddress.run(scope);
        }
        await withdrawAgain(scope);
        await ports.drains.hold(host.name);
        await notes.write(HELD_NOTE, "true");
    },
};

/** Runs these phases, and leaves the host out of service. The rollback of a repeated drain does not return it. */
export function drainSequence([gates = [], ...rest]: Steps): HostSequence {
    const unlessDrained = ({ undo, ...phase }: Phase<HostScope>): Phase<HostScope> => ({
        ...phase,
        ...(undo && { undo: async (scope) => (scope.notes.read(WAS_DRAINED) === "true" ? undefined : undo(scope)) }),
    });
    return {
        away: [gates, [readRecord], ...rest.map((group) => group.map(unlessDrained))],
        change: hold,
        back: [],
    };
}
