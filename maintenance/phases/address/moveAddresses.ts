import { Duration } from "../../../model/duration";
import { electsServiceAddresses, type MovePoint, vipOf } from "../../adapters/loadBalancers/design";
import { HAND_OVER_DEADLINE } from "../../adapters/loadBalancers/forwarding";
import type { Phase } from "../../base/phase";
import { onlyOwner } from "../../ports/address";
import { acceptsApiDowntime } from "../acceptedDowntime";
import { awaitNonePending, refuseAtTimeout } from "../waits";
import type { HostScope } from "../hostScope";
import { withdrawDrained } from "../traffic/withdrawDrained";

/** The journal note that a load balancer held the VIP when its maintenance started. */
const HAD_ADDRESS = "had-address";

/** How long to wait for a single owner. keepalived elects one within seconds. */
const SETTLE = Duration.seconds(20);

/**
 * Moves the VIP to another load balancer, while this one keeps serving its open connections (TRAPS 70). Refuses if the
 * VIP has no owner or several, because this host may be one of them.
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

/** Moves the VIP right before the API server stops, where it would otherwise stay on a host without an API server. */
export const moveVip: Phase<HostScope> = {
    ...handOverAddress,
    name: "move-vip",
    title: ({ host }) => `make sure that ${host.name} does not hold the VIP`,
    shouldRun: (scope) => movesBefore("api-stop", scope),
};

function movesBefore(point: MovePoint, scope: HostScope): boolean {
    const vip = vipOf(scope.inventory);
    if (vip === undefined || (vip.candidates.length === 1 && acceptsApiDowntime(scope))) return false;
    return vip.movesBefore.includes(point) && vip.candidates.includes(scope.host.name);
}

/**
 * Makes a load balancer eligible for the VIP again. It gets the VIP immediately if the run's settings ask for that, and
 * otherwise at the next failover.
 */
export function mayHaveAddress({ host, ports, settings, progress }: HostScope): Promise<void> {
    const report = (line: string) => progress.report(line);
    return ports.virtualAddress.release(host.name, { now: settings.takeAddressBack, report });
}

async function knownOwner(scope: HostScope): Promise<string | undefined> {
    const words = vipOf(scope.inventory)?.words;
    let owner: string | undefined;
    await awaitNonePending(scope, {
        what: `exactly one ${words?.candidate} to hold the virtual IP`,
        deadline: SETTLE,
        missing: async () => {
            owner = onlyOwner(await scope.ports.virtualAddress.owners());
            return owner === undefined ? [`no ${words?.candidate} holds it, or several do`] : [];
        },
    }).catch(refuseAtTimeout(scope, `${words?.withoutOwner}, then run again`));
    return owner;
}

/** Makes the host eligible for the VIP again. Without a reboot, it would keep its lowered priority. */
export const releaseAddress: Phase<HostScope> = {
    name: "release-address",
    purpose: "traffic",
    title: ({ host }) => `allow the virtual IP to fail over to ${host.name} again`,
    shouldRun: ({ notes }) => notes.read(HAD_ADDRESS) !== undefined,
    deadline: () => HAND_OVER_DEADLINE,
    run: mayHaveAddress,
};

/**
 * Moves the VIP back to this load balancer if the run's settings ask for that. Otherwise it stays where it is (TRAPS
 * 30).
 */
export const takeAddressBack: Phase<HostScope> = {
    name: "take-address-back",
    purpose: "traffic",
    title: ({ host }) => `move the virtual IP back to ${host.name}`,
    shouldRun: ({ settings, notes }) => settings.takeAddressBack && notes.read(HAD_ADDRESS) !== undefined,
    deadline: () => HAND_OVER_DEADLINE,
    run: mayHaveAddress,
};

/** kube-vip ignores cordons and the exclusion label. There is nothing to undo: the node remains a candidate. */
export const moveServiceAddresses: Phase<HostScope> = {
    name: "move-service-addresses",
    purpose: "traffic",
    title: ({ host }) => `move kube-vip's Service addresses away from ${host.name}`,
    shouldRun: ({ inventory }) => electsServiceAddresses(inventory),
    run: ({ host, ports, progress }) => ports.virtualAddress.moveServices(host.name, (line) => progress.report(line)),
};
