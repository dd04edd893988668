import { Duration } from "../../../../model/duration";
import type { ClusterInventory } from "../../../../model/inventory";
import { PREFERENCE_FILE } from "../../../../model/preferenceFile";
import { renderHostScript } from "../../../../steps/hostScript";
import { renderForgetPeer } from "../../../../steps/loadBalancer/forgetPeer";
import {
    CAN_TAKE_ADDRESS,
    endConnectionsScript,
    type MovingAddress,
    unservedScript,
} from "../../../../steps/virtualAddress/addressScripts";
import { inventoryHost } from "../../ssh/inventoryHost";
import { unlessUnreachable } from "../../ssh/remote";
import { type EndpointContext, runOn } from "../balancer";
import { API_SECONDS, LAST_REQUESTS_SECONDS } from "../forwarding";
import type { Vip } from "../vip";
import { findSuccessor, type SuccessorChecks } from "./successor";

/** The timeout for removing a peer: keepalived reloads, possibly after waiting for the host's lock. */
const FORGET = Duration.seconds(60);

/** quorate's own keepalived, which tracks a file: -1 gives the VIP away, 1 takes it, and 0 leaves it with its owner. */
export function openManagedKeepalived(context: EndpointContext): Vip {
    const moving = movingAddress(context.inventory);
    const prefer = async (host: string, preference: -1 | 0 | 1): Promise<void> =>
        void (await runOn(context, host, `echo ${preference} >${PREFERENCE_FILE}`, "setting keepalived's priority"));
    const successorChecks: SuccessorChecks = {
        assertCanTake: (host) => runOn(context, host, CAN_TAKE_ADDRESS, "checking whether it can take the VIP"),
        unserved: (host) => runOn(context, host, unservedScript(moving), "checking its HAProxy's backends"),
    };
    return {
        choosesOwner: true,
        successors: async (owner, leaving, report) => [
            await findSuccessor(context, successorChecks, owner, leaving, report),
        ],
        async resign(host, successors) {
            // Raise the successor's priority first. Otherwise any backup could preempt the owner once it has lowered
            // its own.
            for (const next of successors) await prefer(next, 1);
            await prefer(host, -1);
        },
        rejoin: (host) => prefer(host, 0),
        closingScript: () => Promise.resolve(endConnectionsScript(moving, API_SECONDS, LAST_REQUESTS_SECONDS)),
        async forget(gone) {
            const { address } = inventoryHost(context.inventory, gone);
            const others = context.inventory.loadBalancers.filter(({ host }) => host !== gone);
            await Promise.all(others.map(({ host }) => forgetPeer(context, host, address)));
        },
    };
}

/** An unreachable load balancer keeps advertising to the removed host, which is harmless. */
async function forgetPeer(context: EndpointContext, host: string, peer: string): Promise<void> {
    const script = renderHostScript(renderForgetPeer(peer), { cluster: context.inventory.clusterName, host });
    await runOn(context, host, script, `forgetting ${peer}`, FORGET).catch(unlessUnreachable);
}

function movingAddress({ endpoint, loadBalancers }: ClusterInventory): MovingAddress {
    const [first] = loadBalancers;
    const ingress = (first?.backends ?? []).filter(({ purpose }) => purpose === "ingress");
    const ports = (wanted: "http" | "tcp"): number[] =>
        (first?.frontends ?? [])
            .filter(({ backend }) => ingress.some(({ name, protocol }) => name === backend && protocol === wanted))
            .map(({ port }) => port);
    return {
        address: endpoint.address,
        apiPort: endpoint.port,
        adminSocket: first !== undefined && "adminSocket" in first ? first.adminSocket : "",
        ingressPorts: ports("http"),
        tcpPorts: ports("tcp"),
        behindPound: endpoint.kind === "pound",
    };
}
