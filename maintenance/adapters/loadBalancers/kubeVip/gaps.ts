import { type ClusterInventory, hasApiServer, inventoryHosts } from "../../../../model/inventory";
import type { AvailabilityGap } from "../../../ports/gaps";
import { type KubeVipProcess, servesEndpoint } from "./processes";

const UNTIL_FAILOVER =
    "open connections are reset when the host stops, and new ones fail until another host takes over";
const DISCOVER = "run `quorate discover --save FILE`";

/** What fails requests to the addresses of one kube-vip during maintenance. Pure. */
export function kubeVipGaps(process: KubeVipProcess, inventory: ClusterInventory): AvailabilityGap[] {
    const { host, unsupported, addresses } = process;
    const { endpoint, kubeVip } = inventory;
    const affects = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const gaps: AvailabilityGap[] = [];
    const add = (id: string, problem: string, next: string, more: Partial<AvailabilityGap> = {}): AvailabilityGap[] => {
        gaps.push({ id, hosts: [host], affects: [host], problem, edits: [], next, ...more });
        return gaps;
    };
    if (unsupported !== undefined)
        return add(
            "kube-vip",
            `kube-vip ${unsupported}, so quorate cannot move its addresses: ${UNTIL_FAILOVER}`,
            "withdraw the host with --hook-before, or run kube-vip as a pod in ARP mode, configured by variables",
        );
    if (!servesEndpoint(process, endpoint)) {
        if (addresses.length > 0)
            add(
                "kube-vip",
                `kube-vip announces ${addresses.join(", ")}, which is not the endpoint, so quorate does not move it: ${UNTIL_FAILOVER}`,
                "if clients use that address, make it the cluster file's endpoint, and set balancers.kubeVip.controlPlane to true",
            );
    } else if (!hasApiServer(inventory, host)) {
        add(
            "kube-vip",
            "a worker can win the API's VIP, and has no API server",
            "run the kube-vip with cp_enable on the control planes only",
            { affects },
        );
    } else if (kubeVip?.controlPlane !== true) {
        add(
            "kube-vip",
            `the cluster file lacks kube-vip, so quorate does not move the VIP: ${UNTIL_FAILOVER}`,
            DISCOVER,
        );
    } else {
        if (process.usesIpvs)
            add(
                "kube-vip-ipvs",
                "kube-vip balances the API with IPVS, which quorate cannot drain: requests can fail when any API server stops",
                "set lb_enable to false, on one host at a time",
            );
        if (!process.hasNft)
            add(
                "nftables",
                "nft is missing, so open connections are reset when the VIP moves",
                "leave the nftables service disabled; quorate needs only the command",
                { install: "nftables" },
            );
    }
    if (process.servesServices && kubeVip?.services !== true)
        add(
            "kube-vip-services",
            `the cluster file lacks kube-vip's Services, so quorate does not move their addresses: ${UNTIL_FAILOVER}`,
            DISCOVER,
        );
    if (process.servesServices && affects.length === 1)
        add(
            "kube-vip-services",
            "kube-vip needs the API to renew its Leases, so its Service addresses are down with the only control plane",
            "plan for that outage, or add control planes",
            { affects },
        );
    return gaps;
}
