import type { ClusterInventory } from "../../model/inventory";
import type { Clock } from "../base/clock";
import type { ComponentReadings } from "./components";
import type { DrainControl } from "./drains";
import type { RunLease, RunMirror } from "./runStore";
import type { AddressControl } from "./address";
import type { BalancerControl } from "./balancers";
import type { CertificateControl } from "./certificates";
import type { EtcdControl } from "./etcd";
import type { FaultStore } from "./faultRecord";
import type { HealthReadings } from "./health";
import type { HostControl, IngressRoute } from "./hosts";
import type { KubeadmControl } from "./kubeadm";
import type { KubeletControl } from "./kubelets";
import type { AddonControl, KubernetesPackages, PackageControl, ReleaseControl } from "./releases";
import type { LeaderReadings } from "./leaders";
import type { NodeControl } from "./nodes";
import type { PodControl } from "./pods";
import type { PowerControl } from "./power";
import type { ProxyControl } from "./proxies";
import type { KeyDependents, RotationControl } from "./rotation";
import type { ServiceReadings } from "./services";
import type { UnattendedStore } from "./unattended";
import type { ClusterReads } from "./clusterReads";

/**
 * The interfaces through which maintenance reaches a cluster. Hosts are named as in the inventory, and a node has its
 * host's name. Reads change nothing and may be called at any time. Changes are idempotent, return after verifying their
 * result, and throw otherwise. Phases receive them guarded by the cluster lock (see `rolling/guardedPorts.ts`).
 */
export interface ClusterPorts {
    readonly reads: ClusterReads;
    readonly balancers: BalancerControl;
    readonly virtualAddress: AddressControl;
    readonly nodes: NodeControl;
    readonly pods: PodControl;
    readonly services: ServiceReadings;
    readonly proxies: ProxyControl;
    readonly health: HealthReadings;
    readonly components: ComponentReadings;
    readonly leaders: LeaderReadings;
    readonly etcd: EtcdControl;
    readonly hosts: HostControl;
    readonly power: PowerControl;
    readonly kubelets: KubeletControl;
    readonly certificates: CertificateControl;
    readonly rotation: RotationControl & KeyDependents;
    readonly packages: PackageControl;
    readonly releases: ReleaseControl;
    readonly addons: AddonControl;
    readonly kubeadm: KubeadmControl;
    readonly kubernetesPackages: KubernetesPackages;
    readonly lease: RunLease;
    readonly mirror: RunMirror;
    readonly drains: DrainControl;
    readonly faultRecord: FaultStore;
    readonly unattended: UnattendedStore;
    readonly clock: Clock;
    /** The same ports, with every API request sent to the server at this URL. */
    readonly at: (server: string) => ClusterPorts;
    /**
     * Cached reads, for queries about many hosts. Each list is read once and may be 5 s
     * old, so use it for a plan, never for a gate. Call it through {@link withCachedReads}.
     */
    readonly survey?: () => Pick<ClusterPorts, "reads" | "nodes">;
}

/** These ports with a new cache for their reads, if they offer one. For a plan, never for a gate. */
export function withCachedReads(ports: ClusterPorts): ClusterPorts {
    return { ...ports, ...ports.survey?.() };
}

/** What the real ports need in addition to their connections. */
export interface ClusterPortsOptions {
    readonly inventory: ClusterInventory;
    readonly route: IngressRoute | undefined;
    readonly clock: Clock;
}
