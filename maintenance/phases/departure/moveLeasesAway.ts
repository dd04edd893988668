import { Duration } from "../../../model/duration";
import { inventoryHosts } from "../../../model/inventory";
import type { LeaseFacts } from "../../ports/leaders";
import type { Phase } from "../../base/phase";
import { gatherHostnames, possibleHolders } from "../../checks/facts/hostnames";
import type { HostScope } from "../hostScope";
import { awaitNonePending } from "../waits";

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

    async run(scope) {
        const { host, inventory, ports } = scope;
        const leases = () => ports.leaders.leases();
        const names = [...new Set([host, ...inventoryHosts(inventory, "control-plane")].map(({ name }) => name))];
        const [first, hostnames] = await Promise.all([leases(), gatherHostnames(names, ports.hosts)]);
        const hasMoved = (lease: LeaseFacts): boolean => {
            const holders = possibleHolders(lease, names, hostnames);
            if (!holders.includes(host.name)) return lease.holder !== "";
            // Where the hostname fits several hosts, a renewal decides: this host's candidates have stopped.
            const before = first.find(({ name }) => name === lease.name);
            return holders.length > 1 && lease.renewedAt?.getTime() !== before?.renewedAt?.getTime();
        };
        const longest = Duration.seconds(Math.max(0, ...first.map(({ durationSeconds }) => durationSeconds)));
        await awaitNonePending(scope, {
            what: `scheduler and controller-manager leadership to move away from ${host.name}`,
            deadline: longest.plus(MARGIN),
            interval: Duration.seconds(1),
            missing: async () => (await leases()).filter((lease) => !hasMoved(lease)).map(describeLease),
        });
    },
};

function describeLease({ name, holder }: LeaseFacts): string {
    return holder === "" ? `${name} has no holder` : `${holder} holds ${name}`;
}
