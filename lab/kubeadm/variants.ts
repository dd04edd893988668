import { z } from "zod";
import { type ClusterConfig, type ClusterConfigInput, clusterSchema } from "../../model/clusterConfig";
import type { Progress } from "../progress";
import { findHost, labNetwork } from "../topology";
import { companyCa } from "./companyCa";
import { dualStack } from "./dualStack";
import { etcdUnits } from "./etcdUnits";
import { history } from "./history";
import { kubeadm, kubeadmWith, kubespray, OWN_FLAGS } from "./installers";
import { keepalivedOnControlPlanes } from "./keepalived";
import { kubeVip } from "./kubeVip";
import { nginxOnWorkers } from "./nginxProxy";
import type { Part } from "./part";

/** A cluster that quorate has not created. Its hosts are those of its profile. */
export interface Variant {
    /** The address of the API. Unless it is the load balancers' VIP, they forward only to the applications. */
    readonly endpoint: string;
    readonly parts: readonly Part[];
}

const CONTROL_PLANE_VIP = "10.89.0.9";
const FIRST_CONTROL_PLANE = findHost("cp1").address;

/** By a profile's `variant`. */
export const VARIANTS = {
    kubeadm: { endpoint: labNetwork.virtualAddress, parts: [kubeadm, history, companyCa, dualStack] },
    "kubeadm-flags": {
        endpoint: labNetwork.virtualAddress,
        parts: [kubeadmWith(OWN_FLAGS), history, companyCa, dualStack],
    },
    kubespray: { endpoint: labNetwork.virtualAddress, parts: [kubespray, etcdUnits(["cp1", "cp2", "cp3"], "bundle")] },
    keepalived: { endpoint: CONTROL_PLANE_VIP, parts: [kubeadm, keepalivedOnControlPlanes] },
    "kube-vip": { endpoint: CONTROL_PLANE_VIP, parts: [kubeadm, kubeVip] },
    single: { endpoint: FIRST_CONTROL_PLANE, parts: [kubeadm] },
    "kubespray-defaults": {
        endpoint: FIRST_CONTROL_PLANE,
        parts: [kubespray, etcdUnits(["cp1", "cp2", "w1"], "debian"), nginxOnWorkers],
    },
} as const satisfies Readonly<Record<string, Variant>>;

/** A key of {@link VARIANTS}. */
export type VariantName = keyof typeof VARIANTS;

/** Fills in the defaults and the variant's endpoint. It skips quorate's rules, which refuse most of these topologies. */
export function variantConfig(input: ClusterConfigInput, name: VariantName): ClusterConfig {
    return z.object(clusterSchema.shape).parse({ ...input, endpoint: { address: VARIANTS[name].endpoint } });
}

/** Downloads or builds what the variant needs beyond the bundle. */
export async function downloadVariant(name: VariantName, progress: Progress): Promise<void> {
    for (const part of VARIANTS[name].parts) await part.download?.(progress);
    await variantLayers(name, progress);
}

/** What the variant adds to the hosts' image. */
export async function variantLayers(name: VariantName, progress: Progress): Promise<string[]> {
    const parts: readonly Part[] = VARIANTS[name].parts;
    return Promise.all(parts.flatMap((part) => part.layer?.(progress) ?? []));
}

/** The hosts that run an API load balancer, which are passed to discovery. */
export function apiBalancers(name: VariantName, hosts: readonly string[]): string[] {
    if (VARIANTS[name].endpoint !== labNetwork.virtualAddress) return [];
    return hosts.filter((host) => findHost(host).role === "loadBalancer");
}
