import { Duration } from "../../../model/duration";
import { holderHost } from "../../checks/leases";
import type { LeaseFacts } from "../../cluster/leaders";
import { errorLine } from "../../base/errorLine";
import type { Phase } from "../../base/phase";
import { until } from "../../base/until";
import type { HostScope } from "../hostScope";

/** For the others to notice that a lease is free, which they ask every few seconds, on machines that are busy. */
const MARGIN = Duration.seconds(30);

/**
 * Waits until scheduling and controllers are led from another host. The scheduler gives its lease up when it is stopped
 * (kubernetes PR 100305), the controller-manager does not (kubernetes issue 132599), a dead host neither: then the lease
 * has to run out before somebody else can take it.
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
            observe: () => leases().then((seen) => whyHere(seen, host.name), errorLine),
            satisfied: (why) => why === "",
            describe: (why) => why,
            report: (line) => progress.report(line),
        });
    },
};

function whyHere(leases: readonly LeaseFacts[], host: string): string {
    return leases
        .filter((lease) => lease.holder === "" || holderHost(lease) === host)
        .map(({ name, holder }) => (holder === "" ? `${name} has no holder` : `${holder} holds ${name}`))
        .join("; ");
}

/** How long the last of the leases lives without renewal; the lease itself says it. */
function longest(leases: readonly LeaseFacts[]): Duration {
    return Duration.seconds(Math.max(0, ...leases.map(({ durationSeconds }) => durationSeconds)));
}
