import { Duration } from "../../../model/duration";
import { MEMBERSHIP } from "../../checks/checks";
import { reasons } from "../../checks/evaluate";
import { readClock } from "../../base/clock";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { DeadlineError, until } from "../../base/until";
import type { HostScope } from "../hostScope";

/** How long etcd may take to settle after a membership change. A problem that lasts longer is a refusal. */
const SETTLE = Duration.seconds(20);

/**
 * Allows a member's removal only if all others are started, healthy voting members without alarms, and keep quorum
 * (TRAPS 1, 2, 4). A dead member may be removed while others are dead too, as long as the live ones form a quorum
 * before its removal, and so also after it (TRAPS 74).
 */
export function gateMembership(name: string): Phase<HostScope> {
    return {
        name,
        purpose: "check",
        title: ({ host }) => `check that etcd tolerates the removal of ${host.name}`,
        deadline: () => SETTLE,

        async run(scope) {
            const { host, ports, progress, action, inventory, runId } = scope;
            const leaving = { inventory, goingDown: [host.name], runId, forGood: true };
            try {
                const { checkedAt } = await until({
                    what: "etcd to be healthy without this member",
                    deadline: SETTLE,
                    clock: ports.clock,
                    observe: async () => ({
                        checkedAt: readClock(ports.clock),
                        found: reasons(MEMBERSHIP, { ...leaving, etcd: await ports.etcd.view().catch(errorLine) }),
                    }),
                    satisfied: ({ found }) => found.length === 0,
                    describe: ({ found }) => found.join("; "),
                    report: (line) => progress.report(line),
                });
                scope.passedGate(checkedAt);
            } catch (error) {
                if (!(error instanceof DeadlineError)) throw error;
                const next = `make the other members healthy first, then run \`${action.command}\` again`;
                throw new RefusedError(`${action.noun} of ${host.name}`, [error.lastObservation], next);
            }
        },
    };
}
