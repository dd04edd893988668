import { Duration } from "../../../model/duration";
import { holderHost } from "../../checks/leases";
import type { LeaseFacts } from "../../cluster/leaders";
import { errorLine } from "../../base/errorLine";
import type { Phase } from "../../base/phase";
import { until } from "../../base/until";
import type { HostScope } from "../hostScope";

/** Time for the other candidates, which poll every few seconds, to notice a free Lease on busy machines. */
const MARGIN = Duration.seconds(30);

/**
 * Waits until the scheduler and the controller manager have leaders on other hosts. The scheduler releases its Lease
 * when it stops (Kubernetes PR 100305). The controller manager does not (Kubernetes issue 132599), nor does a dead
 * host, so their Leases must expire first.
 */
export const moveLeasesAway: Phase<HostScope> = {
    name: "move-leases",
    purpose: "control-plane",
    title: ({ host }) => `move scheduler and controller-manager leadership away from ${host.name}`,

    async run({ host, ports, progress }) {
        const leases = () => ports.leaders.leases();
        await until({
            what: `scheduler and controller-manager leadership to move away from ${host.name}`,
            deadline: longest(await leases()).plus(MARGIN),
            clock: ports.clock,
            observe: () => leases().then((seen) => leasesNotMoved(seen, host.name), errorLine),
            satisfied: (why) => why === "",
            describe: (why) => why,
            report: (line) => progress.report(line),
        });
    },
};

function leasesNotMoved(leases: readonly LeaseFacts[], host: string): string {
    return leases
        .filter((lease) => lease.holder === "" || holderHost(lease) === host)
        .map(({ name, holder }) => (holder === "" ? `${name} has no holder` : `${holder} holds ${name}`))
        .join("; ");
}

/** The longest duration among the Leases. */
function longest(leases: readonly LeaseFacts[]): Duration {
    return Duration.seconds(Math.max(0, ...leases.map(({ durationSeconds }) => durationSeconds)));
}
