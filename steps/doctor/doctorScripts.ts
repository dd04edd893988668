import { Cidr } from "../../model/address";
import { type HostLayout, layoutOf } from "../../model/hostLayout";
import type { ClusterInventory } from "../../model/inventory";
import { dnsQuestion } from "../cluster/verifyScript";
import { ACTIVE_FAULT } from "../drill/faultScripts";
import { loadScript } from "../hostScript";
import { maintenanceScript, RETRY } from "../maintenanceScript";
import { dnsAddress } from "../network/coredns";
import { FIREWALL_TABLE } from "../packetFilter/packetFilter";
import { PREVIOUS_BOOT_SETTINGS } from "../power/powerScripts";

const DNS = loadScript(__dirname, "resolves.sh");

interface ExaminedHost {
    readonly isNode: boolean;
    readonly units: readonly string[];
    readonly layout?: HostLayout | undefined;
}

function dnsSettings({ network }: ClusterInventory) {
    return {
        dns_address: network.dnsService?.address ?? dnsAddress({ network: { services: Cidr.parse(network.services) } }),
        dns_question: dnsQuestion(`kubernetes.default.svc.${network.domain}`),
    };
}

/** Prints why the cluster's DNS Service resolves no name for this node, within about 2 s; nothing if it does. */
export function dnsScript(inventory: ClusterInventory): string {
    return maintenanceScript("query-dns", dnsSettings(inventory), DNS, "resolves || true");
}

/** The command that checks whether a host's container runtime responds. */
export function runtimeQuery({ runtimeUnit }: HostLayout): readonly string[] {
    return [runtimeUnit === "containerd" ? "ctr" : "crictl", "version"];
}

/** Exits with 0 if the container runtime responds within 15 s. */
export function runtimeQueryScript(layout: HostLayout): string {
    return maintenanceScript("query-runtime", {}, `timeout 15 ${runtimeQuery(layout).join(" ")}`);
}

/** Prints a host's state; see examine.sh. */
export function examineScript(
    inventory: ClusterInventory,
    { isNode, units, layout = layoutOf({}) }: ExaminedHost,
): string {
    const settings = { ...dnsSettings(inventory), is_node: isNode, units, firewall_table: FIREWALL_TABLE };
    const activeFault = `active_fault() { ${ACTIVE_FAULT}; }`;
    const paths = { runtime_query: runtimeQuery(layout), etcd_data: layout.etcdDataDirectory };
    return maintenanceScript(
        "examine",
        { ...settings, ...paths, ...PREVIOUS_BOOT_SETTINGS },
        RETRY,
        DNS,
        activeFault,
        loadScript(__dirname, "examine.sh"),
    );
}

/** Prints the seconds since 1970, with a fraction. bash 4 has no EPOCHREALTIME. */
export const SHOW_CLOCK = 'echo "${EPOCHREALTIME:-$(date +%s.%N)}" | tr , .';

/** Exits with 0 if a TCP connection opens, with 124 after a timeout, and otherwise with 1. */
export function connectScript(address: string, port: number): string {
    const connect = `timeout 3 bash -c ': <>"/dev/tcp/$1/$2"' connect "$address" "$port"`;
    return maintenanceScript("connect-to-pod", { address, port }, connect);
}
