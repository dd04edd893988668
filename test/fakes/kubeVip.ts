import { clusterFileInventory, parseClusterFile } from "../../model/clusterFile";
import { CLUSTER_FILE } from "./existingCluster";
import { parse } from "yaml";

export const VIP = "192.0.2.10";
export const CONTROL_PLANES = ["cp1", "cp2", "cp3"];

/** Three control planes from 192.0.2.21, and the worker w1. */
export function kubeVipInventory(balancers: object = { kubeVip: { controlPlane: true, services: true } }) {
    const hosts = [
        ...CONTROL_PLANES.map((name, index) => ({ name, role: "control-plane", address: `192.0.2.${21 + index}` })),
        { name: "w1", role: "worker", address: "192.0.2.31" },
    ];
    return clusterFileInventory(parseClusterFile({ ...parse(CLUSTER_FILE), hosts, balancers }, "file"), "file");
}

/** What steps/kubeVip/show.sh prints for a pod in ARP mode. */
export function shownKubeVip(host: string, settings: object = {}, ...more: string[]): string {
    const all = Object.entries({ address: VIP, vip_arp: true, cp_enable: true, ...settings });
    const lines = all.map(([name, value]) => `setting\t${name}=${value}`);
    return ["pid\t7", ...more, "supervisor\tpod", `hostname\t${host}`, "nft\tyes", ...lines, ""].join("\n");
}

/** An API that lists Leases. @param holders by `NAMESPACE/NAME`; one with the name `*-deleted` was renewed long ago */
export function leaseApi(holders: () => Record<string, string>) {
    const item = ([id, holderIdentity]) => ({
        metadata: { namespace: id.split("/")[0], name: id.split("/")[1] },
        spec: { holderIdentity, renewTime: id.endsWith("-deleted") ? new Date(0) : new Date() },
    });
    return { call: async () => Buffer.from(JSON.stringify({ items: Object.entries(holders()).map(item) })) };
}
