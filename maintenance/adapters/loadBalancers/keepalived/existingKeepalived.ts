import type { InventoryHandWritten, InventoryKeepalived } from "../../../../model/inventory";
import {
    closeConnectionsScript,
    POSTPONE_KEEPALIVED,
    startKeepalivedScript,
    stopKeepalivedScript,
} from "../../../../steps/handWritten/handWrittenScripts";
import {
    closeSocketsScript,
    leaveElectionScript,
    unservedScript,
} from "../../../../steps/virtualAddress/addressScripts";
import { inventoryHost } from "../../ssh/inventoryHost";
import { unlessUnreachable } from "../../ssh/remote";
import { type EndpointContext, runOn } from "../balancer";
import { API_SECONDS, LAST_REQUESTS_SECONDS } from "../forwarding";
import { portsByUse, runningHaproxy } from "../haproxy/haproxySetup";
import type { Vip } from "../vip";
import { readKeepalived, takesVipBack } from "./keepalivedSetup";
import { findSuccessor, type SuccessorChecks } from "./successor";
import { IPVS, whyNotServing } from "./withoutHaproxy";

/**
 * A keepalived that quorate did not configure. To move the VIP, it is stopped on the owner, and the other hosts elect a
 * new one.
 */
export function openExistingKeepalived(context: EndpointContext): Vip {
    const { remote, inventory, warn } = context;
    const { address, port } = inventory.endpoint;
    const hosts = inventory.loadBalancers.map(({ host }) => host);
    const declared = (host: string): InventoryHandWritten | InventoryKeepalived => {
        const found = inventory.loadBalancers.find((balancer) => balancer.host === host);
        if (found?.kind === "hand-written" || found?.kind === "keepalived") return found;
        throw new Error(`${host} has no keepalived in the cluster file`);
    };
    const unitOn = (host: string) => declared(host).keepalivedUnit;
    const keepalivedOn = (host: string) => readKeepalived(remote, inventoryHost(inventory, host), address);
    const haproxyOn = async (host: string) => {
        const balancer = declared(host);
        return balancer.kind === "keepalived"
            ? undefined
            : runningHaproxy(remote, inventoryHost(inventory, host), balancer);
    };
    /**
     * Whether keepalived may come back right away without taking the VIP. kubelet restarts one that runs in a pod
     * immediately.
     */
    const returnsAsBackup = async (host: string): Promise<boolean> => {
        const found = await Promise.all(hosts.map(keepalivedOn));
        const [own, all] = [found[hosts.indexOf(host)], found.filter((each) => each !== undefined)];
        return own?.supervisor.kind === "pod" && !takesVipBack(own, all);
    };
    const successorChecks: SuccessorChecks = {
        async assertCanTake(host) {
            if (!(await keepalivedOn(host))) throw new Error(`${host}: no keepalived with the VIP is running`);
        },
        async blockers(host) {
            const balancer = declared(host);
            if (balancer.kind !== "keepalived" || !(await keepalivedOn(host))) return [];
            const reasons = await whyNotServing(remote, inventory, balancer);
            return reasons.map((reason) => `${host} could be elected, but ${reason}: fix that, or stop its keepalived`);
        },
        async unserved(host) {
            const adminSocket = (await haproxyOn(host))?.adminSocket;
            if (adminSocket === undefined) return "";
            return runOn(context, host, unservedScript({ adminSocket }), "checking its HAProxy's backends");
        },
    };
    return {
        choosesOwner: false,
        cannotForward: inventory.loadBalancers.some((each) => each.kind === "keepalived" && each.proxy === IPVS),
        async successors(owner, leaving, report) {
            await findSuccessor(context, successorChecks, owner, leaving, report);
            if (unitOn(owner) || (await returnsAsBackup(owner))) return hosts.filter((host) => host !== owner);
            warn?.(`the VIP stays on ${owner} until it reboots: its keepalived cannot be kept from taking it back`);
            return [];
        },
        /**
         * Lets only one backup react when the owner's keepalived stops: the one with the highest priority, which no
         * other preempts. Otherwise, backups of equal priority become master at the same moment. If the loser's
         * gratuitous ARP is the last, clients send to it until the winner repeats its own, five seconds later. The
         * other backups still take over if the chosen one does not.
         */
        async narrowElection(backups) {
            const setups = await Promise.all(backups.map((host) => keepalivedOn(host).catch(unlessUnreachable)));
            const ranked = backups
                .flatMap((host, index) => (setups[index] ? [{ host, ...setups[index] }] : []))
                .sort((one, other) => other.effectivePriority - one.effectivePriority);
            for (const { host, routerId } of ranked.slice(1))
                if (routerId !== undefined)
                    await runOn(context, host, leaveElectionScript(routerId), "keeping it a backup");
        },
        async resign(host) {
            const balancer = declared(host);
            const isAlone = balancer.kind === "keepalived" && balancer.proxy === undefined;
            const readyz = isAlone ? `https://${inventoryHost(inventory, host).address}:${port}/readyz` : "";
            await runOn(context, host, stopKeepalivedScript(unitOn(host), readyz), "stopping keepalived");
        },
        async moved(from) {
            if (unitOn(from)) await runOn(context, from, POSTPONE_KEEPALIVED, "postponing keepalived's start");
        },
        async rejoin(host) {
            const unit = unitOn(host);
            if (unit) await runOn(context, host, startKeepalivedScript(unit), "starting keepalived");
        },
        async closingScript(host) {
            const haproxy = await haproxyOn(host);
            if (haproxy === undefined)
                return closeSocketsScript(inventory.endpoint, LAST_REQUESTS_SECONDS, API_SECONDS);
            const closing = { ...haproxy, address, ...portsByUse(haproxy, declared(host)) };
            return closeConnectionsScript(closing, API_SECONDS, LAST_REQUESTS_SECONDS);
        },
    };
}
