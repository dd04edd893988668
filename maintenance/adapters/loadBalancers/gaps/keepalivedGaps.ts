import {
    type ClusterInventory,
    type InventoryHost,
    inventoryHosts,
    type InventoryKeepalived,
} from "../../../../model/inventory";
import type { AvailabilityGap } from "../../../ports/gaps";
import type { KeepalivedSetup } from "../keepalived/keepalivedSetup";
import { IPVS } from "../keepalived/withoutHaproxy";
import { forwarding, preemption } from "./balancerGaps";

/** A host's keepalived, if one manages the VIP there. */
export interface KeepalivedHost {
    readonly host: InventoryHost;
    readonly setup: KeepalivedSetup | undefined;
}

/** The gaps of keepalived without HAProxy, also where the cluster file does not list it. Pure. */
export function keepalivedGaps(inventory: ClusterInventory, hosts: readonly KeepalivedHost[]): AvailabilityGap[] {
    const all = hosts.flatMap(({ setup }) => setup ?? []);
    const listed = inventory.loadBalancers.filter((each) => each.kind === "keepalived");
    return hosts.flatMap(({ host: { name, role }, setup }): AvailabilityGap[] => {
        if (setup === undefined) return [];
        const here = { hosts: [name], affects: [name], edits: [] };
        const balancer = listed.find(({ host }) => host === name);
        if (balancer === undefined) return [{ ...here, ...UNLISTED }];
        const outage = balancer.proxy
            ? ""
            : "; without a track_script, the API is then down until this host's API server is ready";
        const preempts = preemption(balancer, setup, all);
        return [
            preempts && { ...preempts, problem: preempts.problem + outage },
            ...forwarding(balancer, { ...setup, hasNft: setup.hasNft || balancer.proxy === IPVS }),
            ...(balancer.proxy === IPVS ? [{ ...here, ...IPVS_RESETS }] : []),
            ...(role === "worker" ? [{ ...here, ...ON_WORKER }] : []),
            undrainedProxy(inventory, balancer),
        ].filter((gap) => gap !== undefined);
    });
}

const UNLISTED = {
    id: "unlisted-keepalived",
    problem:
        "keepalived manages the VIP, but the cluster file does not list it, so the VIP is not moved before its owner's API server stops",
    next: "update the file with `quorate discover --save FILE`",
};

const IPVS_RESETS = {
    id: "ipvs-connections",
    problem: "quorate cannot forward IPVS connections, so they can be reset when the VIP moves",
    next: "serve the VIP with HAProxy; keepalived's lvs_sync_daemon also keeps them, but quorate cannot check it",
};

const ON_WORKER = {
    id: "vip-move",
    problem: "quorate does not move the VIP away from a worker, so connections are reset if it reboots as the owner",
    next: "run keepalived only on control planes or on separate hosts",
};

function undrainedProxy(
    inventory: ClusterInventory,
    { host, proxy }: InventoryKeepalived,
): AvailabilityGap | undefined {
    if (proxy === undefined || inventory.balancerHook !== undefined) return undefined;
    return {
        id: "undrained-proxy",
        hosts: [host],
        affects: inventoryHosts(inventory, "control-plane").map(({ name }) => name),
        problem: `quorate cannot drain servers in ${proxy}, so clients that do not retry can see failures when a server behind it stops`,
        edits: [],
        next: "set balancers.balancerHook in the cluster file to a program that drains them",
    };
}
