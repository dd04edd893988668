import { Duration } from "../../../model/duration";
import { onlyOwner } from "../../cluster/address";
import type { HostScope } from "../hostScope";
import { HAND_OVER_DEADLINE } from "../../endpoints/forwarding";
import type { Phase } from "../../base/phase";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError } from "../../base/until";
import { awaitNonePending } from "../awaitNonePending";
import { type MovePoint, vipOf } from "../../endpoints/design";
import { withdrawDrained } from "../traffic/withdrawDrained";

/** In the notes of a load balancer that had the virtual address when its turn came. */
export const HAD_ADDRESS = "had-address";

/** keepalived decides within seconds who has it. */
const SETTLE = Duration.seconds(20);

/**
 * Gives the virtual address to another balancer while this one still serves what it has accepted (TRAPS 70). Refuses while
 * nobody has it, or several have: this one may be among them.
 */
export const handOverAddress: Phase<HostScope> = {
    name: "hand-over-address",
    purpose: "traffic",
    title: ({ host }) => `move the virtual IP away from ${host.name}`,
    shouldRun: (scope) => movesBefore("drain", scope),
    deadline: () => HAND_OVER_DEADLINE,

    async run(scope) {
        const { host, ports, notes, progress } = scope;
        if ((await knownOwner(scope)) === host.name) await notes.write(HAD_ADDRESS, "yes");
        if (notes.read(HAD_ADDRESS) === undefined) return;
        await ports.virtualAddress.handOver(host.name, (line) => progress.report(line));
        await withdrawDrained(scope);
    },

    async undo(scope) {
        if (scope.notes.read(HAD_ADDRESS) !== undefined) await mayHaveAddress(scope);
    },
};

/** The same right before the API server stops, where the VIP would otherwise stay on a host without one. */
export const moveVip: Phase<HostScope> = {
    ...handOverAddress,
    name: "move-vip",
    title: ({ host }) => `make sure that ${host.name} does not hold the VIP`,
    shouldRun: (scope) => movesBefore("api-stop", scope),
};

function movesBefore(point: MovePoint, { host, inventory, settings }: HostScope): boolean {
    const vip = vipOf(inventory);
    if (vip === undefined || (vip.candidates.length === 1 && settings.acceptDowntime)) return false;
    return vip.movesBefore.includes(point) && vip.candidates.includes(host.name);
}

/** Lets a balancer that has given the address away have it again: at once where the run is told to, or when another one fails. */
export function mayHaveAddress({ host, ports, settings, progress }: HostScope): Promise<void> {
    const report = (line: string) => progress.report(line);
    return ports.virtualAddress.release(host.name, { now: settings.takeAddressBack, report });
}

async function knownOwner(scope: HostScope): Promise<string | undefined> {
    const words = vipOf(scope.inventory)?.words;
    let owner: string | undefined;
    try {
        await awaitNonePending(scope, {
            what: `exactly one ${words?.candidate} to hold the virtual IP`,
            deadline: SETTLE,
            missing: async () => {
                owner = onlyOwner(await scope.ports.virtualAddress.owners());
                return owner === undefined ? [`no ${words?.candidate} holds it, or several do`] : [];
            },
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        const next = `${words?.withoutOwner}, then run again`;
        throw new RefusedError(`${scope.action.noun} of ${scope.host.name}`, [error.message], next);
    }
    return owner;
}
