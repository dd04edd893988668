import type { ClusterInventory, InventoryLoadBalancer } from "../../../model/inventory";

/** The step of a host's maintenance before which the VIP is moved away. */
export type MovePoint = "drain" | "api-stop";

/** A VIP that quorate moves. */
export interface VipDesign {
    /** The hosts that can hold it. They need not be load balancers. */
    readonly candidates: readonly string[];
    readonly movesBefore: readonly MovePoint[];
    readonly words: VipWords;
}

/** For messages about a VIP that does not have exactly one owner. */
export type VipWords = Readonly<typeof KEEPALIVED_WORDS>;

const KEEPALIVED_WORDS = {
    candidate: "load balancer",
    withoutOwner: "read `journalctl -u keepalived` on the load balancers",
    withTwoOwners: "allow VRRP (protocol 112) between the load balancers",
};

const KUBE_VIP_WORDS: VipWords = {
    candidate: "control plane",
    withoutOwner:
        "read kube-vip's logs in /var/log/pods on the control planes; it needs an API server to take its Lease",
    withTwoOwners: "restart kube-vip on each of them that does not hold its Lease",
};

/** Undefined if the endpoint has no VIP that quorate can move. */
export function vipOf({ endpoint, loadBalancers, hosts }: ClusterInventory): VipDesign | undefined {
    if (endpoint.kind === "external") return undefined;
    if (endpoint.kind === "kube-vip") {
        const candidates = hosts.filter(({ role }) => role === "control-plane").map(({ name }) => name);
        // With a proxy behind the VIP, move it before the drain too: a package upgrade may restart the proxy before the
        // API server stops.
        const movesBefore: MovePoint[] = loadBalancers.length > 0 ? ["drain", "api-stop"] : ["api-stop"];
        return { candidates, movesBefore, words: KUBE_VIP_WORDS };
    }
    // Move it before the drain, because package updates may restart keepalived. A standalone keepalived also needs
    // `api-stop`, because a certificate renewal has no drain.
    const movesBefore: MovePoint[] = endpoint.kind === "keepalived" ? ["drain", "api-stop"] : ["drain"];
    return { candidates: loadBalancers.map(({ host }) => host), movesBefore, words: KEEPALIVED_WORDS };
}

/** What serves another installer's endpoint, as in `HAProxy on 2 hosts`. */
export function describeEndpoint({ endpoint, loadBalancers }: ClusterInventory): string {
    const [first] = loadBalancers;
    if (first === undefined) return endpoint.kind === "kube-vip" ? "kube-vip" : "no load balancer";
    const programs = first.kind === "keepalived" ? ["keepalived", first.proxy ?? []].flat() : ["HAProxy"];
    return `${programs.join(" with ")} on ${loadBalancers.length} host${loadBalancers.length === 1 ? "" : "s"}`;
}

/** Whether kube-vip elects the owner of the API's VIP, which it does without checking the host's API server. */
export function electsApiAddress({ endpoint }: ClusterInventory): boolean {
    return endpoint.kind === "kube-vip";
}

/** Whether nodes hold the addresses of Services by a Lease, which they must release before they stop. */
export function electsServiceAddresses({ kubeVip }: ClusterInventory): boolean {
    return kubeVip?.services === true;
}

/** The systemd unit of a load balancer's program; undefined if it runs in a container, or not at all. */
export function unitOf(balancer: InventoryLoadBalancer, program: "haproxy" | "keepalived"): string | undefined {
    if (balancer.kind === "haproxy" || balancer.kind === "pound") return program;
    if (program === "keepalived") return balancer.keepalivedUnit;
    return balancer.kind === "hand-written" ? balancer.haproxyUnit : undefined;
}

/** How the kinds of load balancers differ. */
export function traitsOf(balancer: InventoryLoadBalancer) {
    const isManaged = balancer.kind === "haproxy" || balancer.kind === "pound";
    return {
        /** Whether its servers can always be listed. A hand-written HAProxy may lack the admin socket for that. */
        alwaysListsServers: isManaged,
        /** Whether it accepts API connections on its host's own address. */
        isDirect: balancer.kind === "hand-written" ? !balancer.bindsVirtualIp : isManaged,
        /** Whether it has a certificate of the cluster. */
        terminatesTls: balancer.kind === "pound",
    };
}
