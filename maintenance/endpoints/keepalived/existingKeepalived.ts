import type { InventoryHandWritten } from "../../../model/inventory";
import {
    closeConnectionsScript,
    POSTPONE_KEEPALIVED,
    startKeepalivedScript,
    stopKeepalivedScript,
} from "../../../steps/handWritten/handWrittenScripts";
import { unservedScript } from "../../../steps/virtualAddress/addressScripts";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { type EndpointContext, runOn } from "../context";
import { API_SECONDS, LAST_REQUESTS_SECONDS } from "../forwarding";
import { bindsOf, frontendsOf, readsHttp, runningHaproxy } from "../haproxy/haproxySetup";
import type { Vip } from "../vip";
import { readKeepalived, takesVipBack } from "./keepalivedSetup";
import { findSuccessor, type Fitness } from "./successor";

/** A keepalived that others have configured. It is stopped on the owner, and the other hosts elect the next one. */
export function openExistingKeepalived(context: EndpointContext): Vip {
    const { remote, inventory, warn } = context;
    const { address } = inventory.endpoint;
    const hosts = inventory.loadBalancers.map(({ host }) => host);
    const declared = (host: string): InventoryHandWritten => {
        const found = inventory.loadBalancers.find((balancer) => balancer.host === host);
        if (found?.kind !== "hand-written") throw new Error(`${host} is not a hand-written load balancer`);
        return found;
    };
    const unitOn = (host: string) => declared(host).keepalivedUnit;
    const keepalivedOn = (host: string) => readKeepalived(remote, inventoryHost(inventory, host), address);
    const haproxyOn = (host: string) => runningHaproxy(remote, inventoryHost(inventory, host), declared(host));
    /** kubelet restarts a pod's keepalived at once. */
    const returnsAsBackup = async (host: string): Promise<boolean> => {
        const found = await Promise.all(hosts.map(keepalivedOn));
        const [own, all] = [found[hosts.indexOf(host)], found.filter((each) => each !== undefined)];
        return own?.supervisor.kind === "pod" && !takesVipBack(own, all);
    };
    const fitness: Fitness = {
        async assertCanTake(host) {
            if (!(await keepalivedOn(host))) throw new Error(`${host}: no keepalived with the VIP is running`);
        },
        async unserved(host) {
            const { adminSocket } = await haproxyOn(host);
            if (adminSocket === undefined) return "";
            return runOn(context, host, unservedScript({ adminSocket }), "checking its HAProxy's backends");
        },
    };
    return {
        choosesOwner: false,
        async successors(owner, leaving, report) {
            await findSuccessor(context, fitness, owner, leaving, report);
            if (unitOn(owner) || (await returnsAsBackup(owner))) return hosts.filter((host) => host !== owner);
            warn?.(`the VIP stays on ${owner} until it reboots: its keepalived cannot be kept from taking it back`);
            return [];
        },
        async resign(host) {
            await runOn(context, host, stopKeepalivedScript(unitOn(host)), "stopping keepalived");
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
            const ports = (isHttp: boolean) =>
                frontendsOf(haproxy)
                    .filter((frontend) => readsHttp(frontend) === isHttp)
                    .flatMap(bindsOf)
                    .map(({ port }) => port);
            const closing = { ...haproxy, address, tcpPorts: ports(false), httpPorts: ports(true) };
            return closeConnectionsScript(closing, API_SECONDS, LAST_REQUESTS_SECONDS);
        },
    };
}
