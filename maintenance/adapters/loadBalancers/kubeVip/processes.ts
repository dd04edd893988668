import { isIP } from "node:net";
import type { ClusterInventory } from "../../../../model/inventory";
import { KUBE_VIP_SETTINGS, SHOW_KUBE_VIP } from "../../../../steps/kubeVip/kubeVipScripts";
import { type ScriptDescription, parseDescribed, supervisorOf } from "../../host/described";
import { execOk, type Remote, type RemoteHost } from "../../ssh/remote";

/** A running kube-vip. A host may have one for the control plane and another for Services. */
export interface KubeVipProcess {
    readonly host: string;
    readonly pid: number;
    /** Its possible names in a Lease, in lower case. Older versions ignore vip_nodename. */
    readonly identities: readonly string[];
    /** The control plane's addresses or DNS name; empty if it serves only Services. */
    readonly addresses: readonly string[];
    readonly servesServices: boolean;
    readonly usesIpvs: boolean;
    /** Whether its host can forward connections. */
    readonly hasNft: boolean;
    /** Why quorate cannot move its addresses, as in "uses BGP". */
    readonly unsupported: string | undefined;
    /** The control plane's Lease, as `NAMESPACE/NAME`. */
    readonly lease: string;
    /** The name of the Lease for all Services. Its namespace differs between versions. */
    readonly servicesLease: string;
    readonly leaseSeconds: number;
    /** The interval of its gratuitous ARP. */
    readonly announceMilliseconds: number;
    /** `ADDRESS:PORT` of the other end of each TCP connection. */
    readonly peers: readonly string[];
}

type Setting = keyof typeof KUBE_VIP_SETTINGS;

/** kube-vip uses the default in place of a shorter interval than the minimum. */
const ANNOUNCE_MILLISECONDS = { min: 500, default: 3000 };
const DEFAULT_LEASE_SECONDS = 15;

/** Reads the processes, so it is the same for a static pod and a DaemonSet. @throws RemoteError */
export async function readKubeVip(remote: Remote, host: RemoteHost): Promise<KubeVipProcess[]> {
    const output = await execOk(remote, host, SHOW_KUBE_VIP, { what: "inspecting kube-vip" });
    const blocks = output.split(/^(?=pid\t)/m).map(parseDescribed);
    return blocks.filter((block) => block.has("pid")).map((block) => processOf(host.name, block));
}

/** Whether it competes for the endpoint's address. */
export function servesEndpoint(
    { addresses }: KubeVipProcess,
    { address, name }: Pick<ClusterInventory["endpoint"], "address" | "name">,
): boolean {
    return addresses.some((each) => each === (isIP(each) === 0 ? name : address));
}

function processOf(host: string, described: ScriptDescription): KubeVipProcess {
    const values = new Map(described.values("setting").map((line) => [line.split("=")[0], line.replace(/^.*?=/, "")]));
    const text = (key: Setting): string | undefined =>
        KUBE_VIP_SETTINGS[key].map((name) => values.get(name)).find(Boolean);
    const isOn = (key: Setting): boolean => /^(1|t|true)$/i.test(text(key) ?? "");
    const namespace = described.values("namespace")[0] ?? text("namespace") ?? "kube-system";
    const lease = text("lease") ?? "plndr-cp-lock";
    const interval = Number(text("announceMilliseconds"));
    const limits = {
        "uses BGP": isOn("bgp"),
        "uses routing table mode": isOn("routingTable"),
        "reads its settings from a file": text("configFile") !== undefined,
        "is not in ARP mode": !isOn("arp"),
        "elects its leader in etcd": text("election") === "etcd",
        "does not run in a pod": supervisorOf(described).kind !== "pod",
    };
    return {
        host,
        pid: Number(described.values("pid")[0]),
        identities: [text("nodeName"), ...described.values("hostname")].flatMap((name) => name?.toLowerCase() ?? []),
        addresses: isOn("controlPlane") ? (text("address")?.split(/ *, */) ?? []) : [],
        servesServices: isOn("services"),
        usesIpvs: isOn("ipvs"),
        hasNft: described.has("nft"),
        unsupported: Object.entries(limits).find(([, applies]) => applies)?.[0],
        lease: lease.includes("/") ? lease : `${namespace}/${lease}`,
        servicesLease: (text("servicesLease") ?? "plndr-svcs-lock").replace(/.*\//, ""),
        leaseSeconds: Number(text("leaseSeconds")) || DEFAULT_LEASE_SECONDS,
        announceMilliseconds: interval >= ANNOUNCE_MILLISECONDS.min ? interval : ANNOUNCE_MILLISECONDS.default,
        peers: described.values("peer"),
    };
}
